//! When a node's disk counts as nearly full.

/// Below this, operators are warned.
pub const LOW_BYTES: u64 = 1_024 << 20;

/// Below this, a snapshot or a burst of history may stop the node.
pub const SHORT_BYTES: u64 = 256 << 20;

/// While a disk is short, everything that a customer stores costs this many times as much of its budget.
pub const SHORT_COST_TIMES: u64 = 16;

/// What an operator should know, as the rest of a sentence about the node.
pub fn warning(free_bytes: u64) -> Option<String> {
    let effect = if free_bytes < SHORT_BYTES {
        "Customers who store much get 429, and a node without space stops"
    } else {
        "A node without space stops"
    };
    let mib = free_bytes >> 20;
    (free_bytes < LOW_BYTES).then(|| format!("has {mib} MiB of free disk space. {effect}. Enlarge the disk."))
}
