//! The tables with a single row: branding, retention and the grant of a site.

use crate::branding::Branding;
use crate::retention::Retention;
use crate::row::{Row, RowKey};
use crate::site::Site;
use crate::state::rows::Record;

impl Record for Branding {
    type Key = ();

    fn key(&self) {}

    fn row_key((): ()) -> RowKey {
        RowKey::Branding
    }

    fn into_row(self) -> Row {
        Row::Branding(self)
    }
}

impl Record for Retention {
    type Key = ();

    fn key(&self) {}

    fn row_key((): ()) -> RowKey {
        RowKey::Retention
    }

    fn into_row(self) -> Row {
        Row::Retention(self)
    }
}

impl Record for Site {
    type Key = ();

    fn key(&self) {}

    fn row_key((): ()) -> RowKey {
        RowKey::Site
    }

    fn into_row(self) -> Row {
        Row::Site(self)
    }
}
