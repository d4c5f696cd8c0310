//! The notation of a header. A space stands for white space or the end of the line, `(…)` is optional, and `{…}` is
//! a [`Part`] or a field: `{name}` or `{name:shape}`. Without a name, the value is skipped. A backslash makes the next
//! character literal.

pub enum Step {
    Byte(u8),
    Space,
    Optional(Vec<Step>),
    Part(Part),
    /// A value to extract, or to skip if `name` is empty. `stops` are the bytes that can follow it in the
    /// layout.
    Field {
        name: String,
        shape: Shape,
        stops: Vec<u8>,
    },
}

#[derive(Clone, Copy)]
pub enum Part {
    Time,
    /// A syslog timestamp: one that starts with a month or weekday name, or ISO 8601 with a numeric offset.
    SyslogTime,
    KlogTime,
    /// Seconds since 1970.
    Epoch,
    Level,
    CapitalLevel,
    /// A level, possibly after a few other parts of a header.
    LaterLevel,
    /// A level's first letter.
    Letter,
    /// The mark by which Redis shows a level.
    RedisLevel,
    /// Marks the start of the message. Matching continues with the remaining steps.
    Message,
    /// The scheme and host of a URL, if it has them.
    Origin,
    /// A duration among the next few words, if there is one.
    LaterDuration,
    /// Any white space and separators.
    Gap,
    /// The structured data of RFC 5424.
    Structured,
}

#[derive(Clone, Copy, PartialEq)]
pub enum Shape {
    Word,
    /// Text that may be empty and may contain spaces.
    Text,
    Int,
    /// A size in bytes: an integer, or a hyphen for 0.
    Size,
    /// An integer, or a hyphen for none.
    Code,
    /// Syslog's priority number, which encodes the facility and the level.
    Priority,
    Capitals,
    /// The user of an access log: a word, or after a hyphen for the identity, all the words before the time.
    User,
    Host,
    /// The name before the bar in the output of Compose.
    Container,
    Protocol,
    /// A word that is not a level.
    Thread,
    /// A word that is not the first group of an IPv6 address.
    Logger,
    Stream,
    /// The name of a class, module or source file.
    Source,
    /// An IP address, possibly with a port.
    Address,
    /// An address and a port. The field is the address, so that it has one value per client.
    Endpoint,
    Method,
    Path,
    /// An HTTP status that is in use, and does not look like a count.
    Status,
    /// A word that is not an integer.
    Label,
    /// A duration with its unit. `Duration`, `Seconds` and `Milliseconds` values are all stored in the field
    /// `duration_ms`.
    Duration,
    Seconds,
    Milliseconds,
}

/// Compiles a layout's notation into steps. Panics on invalid notation, since all layouts are constants.
pub fn compile(mut notation: &str) -> Vec<Step> {
    let mut steps = sequence(&mut notation);
    set_stops(&mut steps, Vec::new());
    steps
}

fn sequence(rest: &mut &str) -> Vec<Step> {
    let mut steps = Vec::new();
    while let Some(&byte) = rest.as_bytes().first() {
        *rest = &rest[1..];
        steps.push(match byte {
            b')' => break,
            b'(' => Step::Optional(sequence(rest)),
            b' ' => Step::Space,
            b'\\' => {
                let literal;
                (literal, *rest) = rest.split_at(1);
                Step::Byte(literal.as_bytes()[0])
            }
            b'{' => {
                let inner;
                (inner, *rest) = rest.split_once('}').expect("a closing brace");
                part(inner).map_or_else(|| field(inner), Step::Part)
            }
            _ => Step::Byte(byte),
        });
    }
    steps
}

fn part(name: &str) -> Option<Part> {
    Some(match name {
        "time" => Part::Time,
        "syslog_time" => Part::SyslogTime,
        "klog_time" => Part::KlogTime,
        "level" => Part::Level,
        "LEVEL" => Part::CapitalLevel,
        "later_level" => Part::LaterLevel,
        "letter" => Part::Letter,
        "epoch" => Part::Epoch,
        "redis_level" => Part::RedisLevel,
        "message" => Part::Message,
        "origin" => Part::Origin,
        "later_duration" => Part::LaterDuration,
        "gap" => Part::Gap,
        "structured" => Part::Structured,
        _ => return None,
    })
}

fn field(notation: &str) -> Step {
    let (name, shape) = notation.split_once(':').unwrap_or((notation, "word"));
    let shape = match shape {
        "word" => Shape::Word,
        "text" => Shape::Text,
        "int" => Shape::Int,
        "size" => Shape::Size,
        "code" => Shape::Code,
        "priority" => Shape::Priority,
        "capitals" => Shape::Capitals,
        "user" => Shape::User,
        "host" => Shape::Host,
        "thread" => Shape::Thread,
        "container" => Shape::Container,
        "protocol" => Shape::Protocol,
        "stream" => Shape::Stream,
        "logger" => Shape::Logger,
        "source" => Shape::Source,
        "address" => Shape::Address,
        "endpoint" => Shape::Endpoint,
        "method" => Shape::Method,
        "path" => Shape::Path,
        "status" => Shape::Status,
        "label" => Shape::Label,
        "duration" => Shape::Duration,
        "seconds" => Shape::Seconds,
        "ms" => Shape::Milliseconds,
        _ => panic!("unknown shape {shape}"),
    };
    Step::Field { name: name.to_owned(), shape, stops: Vec::new() }
}

/// Sets the `stops` of each field in `steps`. `next` is the bytes that can follow the steps. Returns the
/// bytes with which the steps can start.
fn set_stops(steps: &mut [Step], mut next: Vec<u8>) -> Vec<u8> {
    for step in steps.iter_mut().rev() {
        match step {
            Step::Byte(byte) => next = vec![*byte],
            Step::Optional(inner) => next.extend(set_stops(inner, next.clone())),
            Step::Field { stops, shape: Shape::Text, .. } => stops.clone_from(&next),
            Step::Field { stops, .. } => *stops = std::mem::take(&mut next),
            Step::Space | Step::Part(_) => next.clear(),
        }
    }
    next
}

pub fn has_field(steps: &[Step], wanted: &[u8]) -> bool {
    steps.iter().any(|step| match step {
        Step::Field { name, .. } => name.as_bytes() == wanted,
        Step::Optional(inner) => has_field(inner, wanted),
        _ => false,
    })
}
