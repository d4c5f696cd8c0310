//! The streams that queries have verified and inflated lately. A query that finds all its streams here needs only the
//! head of a block, and so neither a read nor a second attempt.

use std::cell::RefCell;
use std::rc::Rc;

use foldhash::fast::SeedableRandomState;
use quick_cache::Weighter;
use quick_cache::unsync::{Cache, DefaultLifecycle};

use crate::texts::hasher;

/// The size of the cache in each thread.
const BYTES_MAX: usize = 16 << 20;
const ENTRY_BYTES: usize = 96;

/// The caller's serial number for a block, and the offset of a stream in it.
pub type StreamId = (u64, u32);

#[derive(Clone)]
struct BySize;

impl Weighter<StreamId, Rc<Vec<u8>>> for BySize {
    fn weight(&self, _: &StreamId, plain: &Rc<Vec<u8>>) -> u64 {
        (plain.len() + ENTRY_BYTES) as u64
    }
}

thread_local! {
    static STREAMS: RefCell<Cache<StreamId, Rc<Vec<u8>>, BySize, SeedableRandomState>> = RefCell::new(Cache::with(
        BYTES_MAX as u64,
        BySize,
        hasher(),
        DefaultLifecycle::default(),
    ));
}

pub fn get(id: StreamId) -> Option<Rc<Vec<u8>>> {
    STREAMS.with_borrow(|streams| streams.get(&id).cloned())
}

pub fn keep(id: StreamId, plain: Rc<Vec<u8>>) {
    STREAMS.with_borrow_mut(|streams| streams.insert(id, plain));
}

/// Empties the calling thread's cache.
pub fn forget_streams() {
    STREAMS.with_borrow_mut(Cache::clear);
}
