//! No-break spaces, which locale data, terminals and editors put where a header has ordinary ones.

/// How far into a line a no-break space is sought. A later one is taken to be in the message.
const SOUGHT_BYTES: usize = 256;

/// A text with an ordinary space in place of each no-break space.
pub struct Respaced {
    pub bytes: Vec<u8>,
    /// For each replaced space, the offsets after it in `bytes` and in the original.
    ends: Vec<(usize, usize)>,
}

impl Respaced {
    /// Returns `None` if the start of `text` has no no-break space.
    #[inline(always)]
    pub fn of(text: &[u8]) -> Option<Self> {
        let start = &text[..text.len().min(SOUGHT_BYTES)];
        (!start.is_ascii() && (0..start.len()).any(|at| after_no_break(&text[at..]).is_some()))
            .then(|| Self::new(text))
    }

    #[cold]
    fn new(text: &[u8]) -> Self {
        let (mut bytes, mut ends, mut rest) = (Vec::with_capacity(text.len()), Vec::new(), text);
        while let [byte, next @ ..] = rest {
            let after = after_no_break(rest);
            bytes.push(if after.is_some() { b' ' } else { *byte });
            ends.extend(after.map(|after| (bytes.len(), text.len() - after.len())));
            rest = after.unwrap_or(next);
        }
        Self { bytes, ends }
    }

    /// The text of `original` that corresponds to `part`, which must be a slice of `bytes`.
    pub fn original_of<'a>(&self, part: &[u8], original: &'a [u8]) -> &'a [u8] {
        let restored = |at: usize| {
            let before = &self.ends[..self.ends.partition_point(|&(end, _)| end <= at)];
            before.last().map_or(at, |(end, original_end)| at - end + original_end)
        };
        let start = part.as_ptr().addr() - self.bytes.as_ptr().addr();
        &original[restored(start)..restored(start + part.len())]
    }
}

/// The text after a leading U+00A0, U+2007 or U+202F.
fn after_no_break(text: &[u8]) -> Option<&[u8]> {
    let ([0xc2, 0xa0, rest @ ..] | [0xe2, 0x80, 0x87 | 0xaf, rest @ ..]) = text else { return None };
    Some(rest)
}
