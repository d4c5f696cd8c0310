//! Reads the numbers, strings and lists of an encoded program (see program.rs).

use crate::Error;

pub struct Reader<'a> {
    rest: &'a [u8],
}

impl<'a> Reader<'a> {
    pub fn new(bytes: &'a [u8]) -> Self {
        Self { rest: bytes }
    }

    pub fn is_empty(&self) -> bool {
        self.rest.is_empty()
    }

    pub fn list<Item>(
        &mut self,
        read: impl Fn(&mut Self) -> Result<Item, Error>,
    ) -> Result<Vec<Item>, Error> {
        (0..self.number()?).map(|_| read(self)).collect()
    }

    /// Reads an index into `choices`.
    pub fn one_of<Item: Copy>(&mut self, choices: &[Item]) -> Result<Item, Error> {
        choices.get(self.number()? as usize).copied().ok_or(Error::Malformed)
    }

    pub fn flag(&mut self) -> Result<bool, Error> {
        Ok(self.number()? != 0)
    }

    pub fn bytes(&mut self) -> Result<Vec<u8>, Error> {
        Ok(self.string()?.into())
    }

    pub fn number(&mut self) -> Result<u32, Error> {
        let (bytes, rest) = self.rest.split_first_chunk().ok_or(Error::Malformed)?;
        self.rest = rest;
        Ok(u32::from_le_bytes(*bytes))
    }

    pub fn string(&mut self) -> Result<&'a str, Error> {
        str::from_utf8(self.slice()?).map_err(|_| Error::Malformed)
    }

    pub fn slice(&mut self) -> Result<&'a [u8], Error> {
        let length = self.number()? as usize;
        self.rest.split_off(..length).ok_or(Error::Malformed)
    }
}
