//! The tables that a site has beside its grant.

use crate::row::rows::Rows;
use crate::site::{GrantPart, GrantedMeters, PoolDay, SitePeriods};

#[derive(Debug, Default)]
pub(crate) struct SiteTables {
    pub(crate) part: Rows<GrantPart>,
    pub(crate) meters: Rows<GrantedMeters>,
    pub(crate) periods: Rows<SitePeriods>,
    pub(crate) days: Rows<PoolDay>,
}
