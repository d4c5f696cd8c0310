//! Summarizes a block of records, so that a search can skip it, and encodes it as columns. Numbers are
//! little-endian.
//!
//! ```text
//! u32 0 | u32 tokens | 3 × (f64 earliest, f64 latest) | u32 hash of each token | the column block, if there is one
//! ```
//!
//! The times are all of them as if in UTC, then those that are absolute, and those that depend on a zone.

use hashbrown::HashSet;

use crate::Error;
use crate::columns::encode::Encoder;
use crate::escapes::Decoded;
use crate::fields::{Fields, Kind, Span};
use crate::format::detect;
use crate::readable::{may_differ, readable};
use crate::record::Record;
use crate::texts::hasher;
use crate::time::{EventTime, TimeSpan};
use crate::time_source::FALLBACK_TOKEN;
use crate::tokens::for_each_token;
use crate::zone::Zone;

pub fn summarize(frames: &[u8], ends: &[u32], wants_columns: bool) -> Result<Vec<u8>, Error> {
    let (mut seen, mut hashes) = (HashSet::with_capacity_and_hasher(2 * ends.len(), hasher()), Vec::new());
    let mut add_tokens = |text: &[u8]| {
        for_each_token(text, |_, _, hash| {
            if seen.insert(hash) {
                hashes.push(hash.to_le_bytes());
            }
        })
    };
    let (mut record, mut fields) = (Record::new(frames), Fields::default());
    let mut encoder = wants_columns.then(Encoder::default);
    let [mut all, mut absolute, mut local] = <[TimeSpan; 3]>::default();
    for frame in crate::frame::frames(frames, ends) {
        let frame = frame?;
        record.reset(frame.value.clone());
        fields.clear();
        let (event, _) = detect(record.line(), &mut fields);
        let written = EventTime::from_ms(frame.written_ms);
        let time = event.time.map_or(written, |time| time.resolve(Zone(&[]), written.ms));
        all.include(time);
        if event.time.is_none() {
            add_tokens(FALLBACK_TOKEN);
        }
        match event.time.and_then(|time| time.local_bounds(written.ms)) {
            Some(bounds) => bounds.into_iter().for_each(|time| local.include(time)),
            None => absolute.include(time),
        }
        let has_escapes = may_differ(record.value);
        if has_escapes && may_differ(record.line()) || record.has_byte_message() {
            record.readable_texts().iter().for_each(|text| add_tokens(text));
            add_tokens(&decoded_fields(&fields, event.message));
        }
        // Otherwise its pieces have the same tokens, and most of those repeat.
        if has_escapes || !wants_columns || !frame.is_append() {
            add_tokens(record.text());
        }
        if let Some(encoder) = &mut encoder {
            encoder.add(&frame, &mut record, &mut fields, &event);
        }
    }
    encoder.iter().flat_map(Encoder::distinct_pieces).for_each(add_tokens);
    let columns = encoder.and_then(|encoder| encoder.finish(frames, ends)).unwrap_or_default();
    let count = (hashes.len() as u32).to_le_bytes();
    let times = [all, absolute, local].map(|span| span.encode()).concat();
    Ok([&[0; 4][..], &count, &times, hashes.as_flattened(), &columns].concat())
}

/// Returns the field names, values and message as filters see them, separated by spaces. With escapes decoded
/// and colours removed, they may contain tokens that the line does not.
fn decoded_fields(fields: &Fields, message: Span) -> Vec<u8> {
    let (mut out, mut decoded) = (Vec::new(), Decoded::default());
    let spans = fields.list.iter().flat_map(|field| [(field.name, Kind::Text), (field.value, field.kind)]);
    for (span, kind) in spans.chain([(message, Kind::Text)]) {
        kind.visit_leaves(fields.get(span), &mut |leaf| {
            let text = leaf.text(&mut decoded);
            for form in readable(text).as_deref().into_iter().chain([text]) {
                out.extend_from_slice(form);
                out.push(b' ');
            }
            Some(())
        });
    }
    out
}
