//! Removes the members of JSON text that later ones replace. format/object.rs has the same rules for fields.
//!
//! 1. A key that an object repeats replaces the earlier member whole, as in `JSON.parse()`.
//! 2. Outside arrays, a value then replaces an earlier one with the same dotted name, as in
//!    `{"a.b":1,"a":{"b":2}}`.

use std::borrow::Cow;
use std::ops::Range;

use super::{Cursor, DEPTH_MAX, NAME_LENGTH_MAX};
use crate::escapes::Decoded;
use crate::repeats::replaced;

/// Returns the JSON value without its replaced members, or `None` if it has none.
pub fn without_replaced(json: &[u8]) -> Option<Vec<u8>> {
    read_value(&mut Cursor::new(json)).1
}

/// Reads one value. Returns whether it is valid, and the result of `without_replaced` for it.
pub fn read_value(cursor: &mut Cursor) -> (bool, Option<Vec<u8>>) {
    let json = cursor.rest();
    let mut walk = Walk::new(json);
    let is_valid = walk.value(0).is_some();
    cursor.at += walk.cursor.at;
    let json = if is_valid { &json[..walk.cursor.at] } else { json };
    let kept = without(json, walk.replaced);
    if !walk.has_dots {
        return (is_valid, kept);
    }
    let json = kept.as_deref().unwrap_or(json);
    let mut walk = Walk::new(json);
    walk.flatten(b"");
    walk.close(0);
    (is_valid, without(json, walk.replaced).or(kept))
}

struct Walk<'a> {
    cursor: Cursor<'a>,
    /// The name and the place of each member of the open objects. A place includes the comma after it.
    members: Vec<(Cow<'a, [u8]>, Range<usize>)>,
    replaced: Vec<Range<usize>>,
    is_object: bool,
    /// Whether the value is an object in which a key has a dot. Only then can the second rule apply.
    has_dots: bool,
}

impl<'a> Walk<'a> {
    fn new(json: &'a [u8]) -> Self {
        let is_object = Cursor::new(json).peek() == Some(b'{');
        Self {
            cursor: Cursor::new(json),
            members: Vec::new(),
            replaced: Vec::new(),
            is_object,
            has_dots: false,
        }
    }

    /// Reads a value, and applies the first rule to its objects.
    #[inline(always)]
    fn value(&mut self, depth: usize) -> Option<()> {
        if self.cursor.is_at_container() { self.container(depth) } else { self.cursor.leaf().map(drop) }
    }

    fn container(&mut self, depth: usize) -> Option<()> {
        match self.cursor.peek()? {
            b'[' if depth < DEPTH_MAX => self.items(b']', |walk| walk.value(depth + 1)),
            b'{' if depth < DEPTH_MAX => {
                let first = self.members.len();
                let outcome = self.items(b'}', |walk| {
                    let (start, key) = (walk.cursor.at, walk.key()?);
                    walk.has_dots = walk.has_dots || walk.is_object && key.contains(&b'.');
                    walk.member(key, start, |walk| walk.value(depth + 1))
                });
                self.close(first);
                outcome
            }
            _ => self.cursor.skip(),
        }
    }

    /// Reads an object, and lists its values under their dotted names, for the second rule.
    fn flatten(&mut self, prefix: &[u8]) -> Option<()> {
        self.cursor.peek()?;
        self.items(b'}', |walk| {
            let (start, name) = (walk.cursor.at, [prefix, &walk.key()?].concat());
            if walk.cursor.peek()? == b'{' && name.len() <= NAME_LENGTH_MAX {
                walk.flatten(&[&name[..], b"."].concat())
            } else {
                walk.member(name.into(), start, |walk| walk.cursor.skip())
            }
        })
    }

    /// Reads the container at the cursor, and calls `item` at each element or member.
    fn items(&mut self, closer: u8, mut item: impl FnMut(&mut Self) -> Option<()>) -> Option<()> {
        self.cursor.at += 1;
        if self.cursor.take(closer).is_some() {
            return Some(());
        }
        loop {
            item(self)?;
            if self.cursor.take(b',').is_none() {
                return self.cursor.take(closer);
            }
        }
    }

    #[inline(always)]
    fn key(&mut self) -> Option<Cow<'a, [u8]>> {
        let key = self.cursor.key()?;
        Some(if key.has_escapes { key.text(&mut Decoded::default()).to_vec().into() } else { key.raw.into() })
    }

    /// Reads a member's value, and lists the member. A container counts even if it is cut short.
    #[inline(always)]
    fn member(
        &mut self,
        name: Cow<'a, [u8]>,
        start: usize,
        read: impl FnOnce(&mut Self) -> Option<()>,
    ) -> Option<()> {
        let (is_container, outcome) = (self.cursor.is_at_container(), read(self));
        if is_container || outcome.is_some() {
            let has_comma = self.cursor.peek() == Some(b',');
            self.members.push((name, start..self.cursor.at + usize::from(has_comma)));
        }
        outcome
    }

    /// Ends the scope of the members from `first` on.
    #[inline(always)]
    fn close(&mut self, first: usize) {
        let own = &self.members[first..];
        for index in replaced(own.len(), |index| (0, &own[index].0)) {
            self.replaced.push(own[index].1.clone());
        }
        self.members.truncate(first);
    }
}

/// Returns the text without the members at `places`, which may contain each other. `None` if there are none.
fn without(json: &[u8], mut places: Vec<Range<usize>>) -> Option<Vec<u8>> {
    places.first()?;
    places.sort_unstable_by_key(|place| place.start);
    let (mut out, mut at) = (Vec::with_capacity(json.len()), 0);
    for place in places {
        if place.start >= at {
            out.extend_from_slice(&json[at..place.start]);
            at = place.end;
            // The last member of an object takes the comma before it.
            if json[at - 1] != b',' {
                out.pop_if(|byte| *byte == b',');
            }
        }
    }
    out.extend_from_slice(&json[at..]);
    Some(out)
}
