//! The frames of a snapshot, read one by one from a view of the state.

use std::collections::VecDeque;
use std::sync::Arc;

use ledger::id::ClusterId;

use super::format::{FRAME_BYTES, Frame, Header};
use crate::checkpoint::{FILE as STATE, Section, View};
use crate::error::Error;

/// The frames of a view.
pub(crate) struct Frames {
    view: Arc<View>,
    pub(super) header: Header,
    /// The sections that were not read completely; `None` after the last frame.
    sections: Option<VecDeque<Section>>,
    /// The last key that was read from the first of the remaining sections.
    after: Option<Vec<u8>>,
    number: u64,
    rows_read: u64,
}

impl Frames {
    pub(crate) fn of(view: Arc<View>) -> Result<Self, Error> {
        Ok(Self {
            header: header(&view)?,
            view,
            sections: Some(Section::all().collect()),
            after: None,
            number: 0,
            rows_read: 0,
        })
    }

    /// The digest of the ledger.
    pub(crate) fn digest(&self) -> ledger::digest::Digest {
        self.header.digest()
    }

    /// How many rows were read, and how many there are.
    pub(crate) fn progress(&self) -> (u64, u64) {
        (self.rows_read, self.header.counts.iter().map(|(_, count)| count).sum())
    }

    /// Reads and encodes the next frame; `None` after the last one.
    pub(crate) fn read(&mut self) -> Result<Option<Vec<u8>>, Error> {
        let wrapped = self.frame()?.map(|frame| frame.wrap(self.number));
        self.number += 1;
        Ok(wrapped)
    }

    fn frame(&mut self) -> Result<Option<Frame>, Error> {
        let Some(sections) = &mut self.sections else {
            return Ok(None);
        };
        if self.number == 0 {
            return Ok(Some(Frame::Header(self.header.clone())));
        }
        while let Some(section) = sections.front() {
            let rows = self.view.rows(*section, self.after.as_deref(), FRAME_BYTES)?;
            self.after = rows.iter().last().map(|(key, _)| key.to_vec());
            if self.after.is_some() {
                self.rows_read += rows.count();
                return Ok(Some(Frame::Rows(rows)));
            }
            sections.pop_front();
        }
        self.sections = None;
        Ok(Some(Frame::End { frames: self.number }))
    }
}

/// Builds a snapshot's header from the view's position and row counts.
fn header(view: &View) -> Result<Header, Error> {
    let position = view.position()?.ok_or_else(|| Error::Refused {
        file: STATE.to_owned(),
        what: "there is no checkpoint yet to build a snapshot from".to_owned(),
    })?;
    let mut counts = Vec::new();
    for section in Section::all() {
        let count = view.count(section)?;
        // Omit empty optional sections, because earlier releases refuse a snapshot with a section that they do not
        // know.
        if count > 0 || !section.is_optional() {
            counts.push((section.number(), count));
        }
    }
    Ok(Header {
        cluster: cluster(view)?,
        position,
        counts,
    })
}

/// The cluster that the rows belong to, once it exists.
pub(super) fn cluster(view: &View) -> Result<Option<ClusterId>, Error> {
    Ok(view.meta()?.and_then(|meta| meta.cluster))
}
