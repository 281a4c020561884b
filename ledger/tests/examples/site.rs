//! Examples of a grant and its row.

use ledger::command::Command;
use ledger::row::Row;
use ledger::site::{Allotment, GrantedTerms, InstallGrant, Named, Site};

use super::{LATER, LICENSE, PLAN, PRODUCT, terms};

pub(super) fn command() -> Command {
    Command::InstallGrant(InstallGrant {
        serial: 3,
        file: "a.b.c".into(),
        licenses: vec![GrantedTerms {
            id: LICENSE,
            product: Named {
                new_id: PRODUCT,
                code: "cad".into(),
                name: "CAD".into(),
            },
            key_prefix: "KEY".into(),
            plan: Named {
                new_id: PLAN,
                code: "pro".into(),
                name: "Pro".into(),
            },
            terms: terms(),
            ends_at: LATER,
        }],
    })
}

pub(super) fn row() -> Row {
    Row::Site(Site {
        serial: 3,
        file: "a.b.c".into(),
        allotments: vec![Allotment {
            id: LICENSE,
            plan: PLAN,
            limit: 12,
            ends_at: LATER,
            pools: [LICENSE].into(),
        }],
    })
}
