//! The formats of a data directory. The log of format 2 has a WAL.

use storage::disk::Disk;
use storage::faulty::FaultyDisk;

use crate::chance::simulate;
use crate::images::life::STORE;

pub(crate) const WAL: &str = "raft-log.wal";

/// Writes the `FORMAT` file, durably.
pub(crate) fn set_format(disk: &dyn Disk, format: u32) {
    let text = format!("usher data directory\nformat {format}\nstore {STORE}\n");
    let file = disk.open("FORMAT.tmp").unwrap();
    file.set_len(text.len() as u64).unwrap();
    file.write_at(0, text.as_bytes()).unwrap();
    file.sync().unwrap();
    disk.rename("FORMAT.tmp", "FORMAT").unwrap();
}

pub(crate) fn has_wal(disk: &FaultyDisk) -> bool {
    disk.list().unwrap().iter().any(|name| name == WAL)
}

/// Runs a test once for each format, with simulated time.
pub(crate) fn in_each_format(test: impl AsyncFn(u32)) {
    for format in [1, 2] {
        simulate(test(format));
    }
}
