//! The stored progress of deletions, by name.

use redb::{ReadableTable, WriteTransaction};
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::view::{FILE, METADATA};
use crate::codec::{self, Kind};
use crate::error::{Context, Error};

/// The maximum number of records that are examined with one checkpoint. Deleting one takes about 50 µs.
pub(super) const LEAVES_AT_ONCE: usize = 1_000;

/// The progress stored under a name, if there is any.
pub(super) fn stored<T: DeserializeOwned>(tx: &WriteTransaction, name: &str) -> Result<Option<T>, Error> {
    stored_in(&tx.open_table(METADATA).context(FILE, "read")?, name)
}

/// Like [`stored`], for a table that is already open.
pub(super) fn stored_in<T: DeserializeOwned>(
    metadata: &impl ReadableTable<&'static str, &'static [u8]>,
    name: &str,
) -> Result<Option<T>, Error> {
    let Some(wrapped) = metadata.get(name).context(FILE, "read")? else {
        return Ok(None);
    };
    let part = "the progress of a deletion";
    let payload = codec::open(Kind::Dropping, name.as_bytes(), wrapped.value());
    ledger::encoding::decode(payload.map_err(|broken| broken.of(FILE, part))?)
        .map(Some)
        .map_err(|error| Error::corrupt(FILE, format!("{part}: {error}")))
}

pub(super) fn store<T: Serialize>(tx: &WriteTransaction, name: &str, progress: &T) -> Result<(), Error> {
    let payload = postcard::to_vec(progress).expect("progress is plain data, which postcard takes");
    let wrapped = codec::wrap(Kind::Dropping, name.as_bytes(), &payload);
    let mut metadata = tx.open_table(METADATA).context(FILE, "write")?;
    metadata.insert(name, &wrapped[..]).context(FILE, "write")?;
    Ok(())
}

pub(super) fn forget(tx: &WriteTransaction, name: &str) -> Result<(), Error> {
    let mut metadata = tx.open_table(METADATA).context(FILE, "write")?;
    metadata.remove(name).context(FILE, "write")?;
    Ok(())
}
