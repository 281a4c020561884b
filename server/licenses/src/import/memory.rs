//! Refuses a table if this node lacks the memory to read it, or if another node lacks the memory to store it.

use ledger::time::Span;
use raft::ProposeError;
use usher_api::Api;
use usher_api::http::code::Code;
use usher_api::http::problem::ApiError;

/// A workbook is compressed. As a text file, its cells would take up to this many times its size.
const PACKED_TIMES: usize = 5;

/// In memory, the cells of a text file take up to this many times the file's size.
const CELLS_PER_FILE_BYTE: usize = 8;

/// The memory that a row needs until its changes are planned.
const ROW_BYTES: usize = 3_000;

/// The memory that a new license and its customer need on every node, including the stored results of their commands.
const STORED_BYTES: u64 = 1_700;

/// Checks that there is enough memory to parse a file, which is given in base64.
pub(super) fn check_file(api: &Api, file: &str) -> Result<(), ApiError> {
    // Workbooks are ZIP files.
    let unpacked = file.len() * if file.starts_with("UEsD") { PACKED_TIMES } else { 1 };
    check(api, unpacked.min(spreadsheet::BYTES_MAX) * CELLS_PER_FILE_BYTE)
}

pub(super) fn check_rows(api: &Api, rows: usize) -> Result<(), ApiError> {
    check(api, rows * ROW_BYTES)
}

/// Checks that there is enough memory for the licenses that an import or a batch would create, before it creates any.
pub fn check_new_licenses(api: &Api, licenses: usize) -> Result<(), ApiError> {
    let needed = (licenses as u64 * STORED_BYTES) >> 20;
    match api.metrics().memory().spare_for_rows().map(|bytes| bytes >> 20) {
        Some(spare) if spare < needed => Err(full(format!(
            "These licenses take about {needed} MiB of memory on every node, and the fullest node can spare {spare} MiB. Give \
             the nodes more memory."
        ))),
        _ => Ok(()),
    }
}

fn check(api: &Api, bytes: usize) -> Result<(), ApiError> {
    let Some(memory) = api.metrics().memory().latest() else {
        return Ok(());
    };
    let (needed, spare) = (bytes as u64 >> 20, memory.spare_bytes() >> 20);
    if needed <= spare {
        return Ok(());
    }
    if api.cluster().is_memory_full() {
        return Err(ProposeError::MemoryFull.into());
    }
    Err(full(format!(
        "Reading this table takes about {needed} MiB of memory, and the node can spare {spare} MiB. Split the table, or \
         give the nodes more memory."
    )))
}

/// The error for an import that stops because a node's memory is nearly full.
pub(super) fn stopped() -> ApiError {
    let detail = "The import stopped because a node's memory is nearly full. Give the nodes more memory and repeat the \
                  import: it continues where it stopped.";
    full(detail.to_owned())
}

fn full(detail: String) -> ApiError {
    ApiError::new(Code::MemoryFull, detail).retry_after(Span::from_secs(30))
}
