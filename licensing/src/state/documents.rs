//! Documents, which need no index.

use crate::document::{Document, DocumentKey};
use crate::state::rows::record;

record!(Document by key: DocumentKey);
