//! The two ways to write a row.

use serde::{Deserialize, Serialize};

/// The creation or the change of a row.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Write<Create, Update> {
    Create(Create),
    Update(Update),
}
