//! Runs a query over a batch of frames. The result is that of matches.rs, with the rows or followed by a partial
//! result. An aggregate reports no matches.

use crate::matches::Matches;
use crate::pipe::Partial;
use crate::program::Program;
use crate::record::Record;
use crate::table::Table;
use crate::table::load::Loader;
use crate::table::output::write_rows;
use crate::zone::Zone;
use crate::{Batch, Error};

/// A table is processed once it holds this much text or this many rows.
const TABLE_BYTES: usize = 512 << 10;
const TABLE_ROWS: usize = 4096;
/// An estimate of the text that a table has for each field.
const FIELD_BYTES: usize = 24;
/// Size limit for the rows returned as JSON. Allows for the largest record, whose text appears several times
/// and may consist entirely of escapes.
const ROW_BYTES_MAX: usize = 48 << 20;

pub fn scan(program: &mut Program, batch: &Batch) -> Result<Vec<u8>, Error> {
    let adds_fields = program.adds_fields();
    let (query, pipeline, format) = (&mut program.query, &mut program.pipeline, program.format.as_ref());
    let loader =
        Loader { partition: batch.partition, zone: Zone(batch.zone), format, built_in: pipeline.built_in };
    let (mut matches, mut rows, mut partial) = (Matches::default(), Vec::new(), None);
    let mut record = Record::new(batch.frames);
    let mut frames = crate::frame::frames(batch.frames, batch.ends).peekable();
    query.start_batch();
    let mut table = Table { frames: batch.frames, adds_fields, ..Table::default() };
    // Growing these step by step would take a tenth of the time of a simple query.
    let bytes = 2 * batch.frames.len().min(TABLE_BYTES);
    table.fields.text.reserve(bytes);
    table.fields.list.reserve(bytes / FIELD_BYTES);
    while frames.peek().is_some() {
        table.clear();
        while let Some(frame) =
            frames.next_if(|_| table.fields.text.len() < TABLE_BYTES && table.rows.len() < TABLE_ROWS)
        {
            let frame = frame?;
            record.reset(frame.value.clone());
            if frame.is_hidden() || !batch.wants_span && !query.may_match(&mut record) {
                continue;
            }
            let time = loader.load(&mut table, &frame, record.line());
            if batch.wants_span {
                matches.span.include(time);
            }
            if !batch.window.contains(&(time.ms as f64)) {
                table.rows.pop();
            }
        }
        table.check_limits()?;
        table.keep(&query.select(&table, table.all())?);
        if table.rows.is_empty() {
            continue;
        }
        if let Some(aggregate) = pipeline.run_row_pipes(&mut table)? {
            aggregate.add(&table, batch.partition, partial.get_or_insert_with(Partial::default))?;
            continue;
        }
        table.rows.iter().for_each(|row| matches.push(row.position, row.time));
        if pipeline.wants_rows {
            write_rows(&table, ROW_BYTES_MAX, &mut rows)?;
        }
    }
    let out = matches.encode(&rows);
    match partial {
        Some(partial) => pipeline.write(partial, out),
        None => Ok(out),
    }
}
