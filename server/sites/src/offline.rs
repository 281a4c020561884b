//! Issues a grant with the root key, without a cluster. The site's last grant takes the place of the vendor's records.

use std::collections::BTreeMap;
use std::sync::Arc;

use anyhow::{Context, Result, bail};
use ledger::catalogue::{Entitlements, PlanSettings};
use ledger::id::{LicenseId, PlanId, ProductId};
use ledger::meter::{Period, PeriodCount};
use ledger::sale::PaidTime;
use ledger::site::{Calendar, CarriedMeter, CarriedMeters, GrantedLicense, GrantedTerms, Named};
use ledger::time::At;
use ledger::version::ClusterVersion;
use serde::Deserialize;
use trust::{
    GrantClaims, IssuerClaims, IssuerLimits, PathLength, RootSet, SigningKey, issue_certificate, read_grant_unverified,
    verify_grant,
};
use usher_api::http::counts::CountsBody;
use usher_api::http::problem::ApiError;
use usher_api::http::resource::Edit;
use usher_api::http::text::Handle;
use usher_api::http::time::{Timestamp, end};
use usher_licenses::catalogue::entitlements::{EntitlementsBody, check_reserved};
use usher_licenses::catalogue::plan_fields::PlanFields;
use usher_licenses::catalogue::plan_terms::{Holder, OfflineModeName};
use usher_licenses::catalogue::plan_units::{ByName, NewCountedFeature, PlanUnit, UnitsChange};
use usher_licenses::catalogue::seat_kind::SeatKind;
use usher_licenses::{plan_fields, plan_request};
use usher_node::documents::id_of;
use usher_node::signer::seconds;
use utoipa::ToSchema;

use crate::issue::{Contents, DEFAULT_LIFE, Issuer};
use crate::lineage::{Request, is_whole};
use crate::meter_claims;
use crate::terms::{NEVER, Sold};

/// The inputs of `usher grant issue --root-key`, with the contents of its files.
pub struct Order<'a> {
    /// The site's request.
    pub request: &'a str,
    /// The customer and the licenses, as JSON.
    pub terms: &'a str,
    /// The site's last grant.
    pub previous: Option<&'a str>,
    /// The end of the grant.
    pub until: Option<At>,
    /// Whether a restored or copied site gets the grant.
    pub allow: bool,
    /// Further root keys under which the previous grant may have been issued.
    pub earlier_roots: Option<&'a RootSet>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct TermsFile {
    customer: String,
    licenses: Vec<Line>,
}

plan_fields!(plan_request {
    /// A license in a terms file.
    pub(crate) struct Line {
        product: String,
        plan: String,
        product_name: Option<String>,
        plan_name: Option<String>,
        key_prefix: Option<String>,
        #[serde(default, deserialize_with = "end")]
        expires_at: Option<Timestamp>,
        #[serde(default, deserialize_with = "end")]
        updates_until: Option<Timestamp>,
    }
});

impl Line {
    fn granted(&self, id: LicenseId) -> Result<GrantedLicense> {
        let (product, plan) = (self.product.as_str(), self.plan.as_str());
        let prefix = || {
            product
                .chars()
                .filter(char::is_ascii_alphanumeric)
                .take(16)
                .collect::<String>()
                .to_uppercase()
        };
        let before = PlanSettings {
            updates_until: self.updates_until.map(|Timestamp(at)| at),
            ..PlanSettings::default()
        };
        let settings = self.fields().settings(&self.units(), &before);
        let settings = settings
            .map_err(|error| anyhow::anyhow!("{product}:{plan}: {}", ApiError::from(error).problem("").detail))?;
        anyhow::ensure!(
            settings.updates_days.is_none(),
            "{product}:{plan}: updates_days: a grant has a date; give updates_until instead"
        );
        anyhow::ensure!(
            !self.falls_back_to.is_set(),
            "{product}:{plan}: falls_back_to: the licenses of a site end with their grant; leave this out"
        );
        let terms = self.fields().new_terms(&settings);
        let granted = GrantedTerms {
            id,
            product: Named {
                new_id: ProductId::from_bytes(*id.as_bytes()),
                code: product.into(),
                name: self.product_name.as_deref().unwrap_or(product).into(),
            },
            key_prefix: self.key_prefix.clone().unwrap_or_else(prefix).into(),
            plan: Named {
                new_id: PlanId::from_bytes(*id.as_bytes()),
                code: plan.into(),
                name: self.plan_name.as_deref().unwrap_or(plan).into(),
            },
            terms,
            ends_at: self.expires_at.map_or(NEVER, |Timestamp(at)| at),
        };
        Ok(GrantedLicense {
            terms: granted,
            settings,
        })
    }
}

impl Order<'_> {
    /// Returns the grant file, and a warning if the site cannot install it yet.
    pub fn issue(&self, root: &SigningKey, now: At) -> Result<(String, Option<String>)> {
        let request = Request::verify(self.request, seconds(now)).context("the request")?;
        let last = self
            .previous
            .map(|file| own_grant(file, root, self.earlier_roots))
            .transpose()
            .context("--previous")?;
        let earlier = self.earlier_roots.into_iter().flat_map(RootSet::keys);
        let roots: Vec<_> = earlier.map(trust::PublicKey::kid).chain([root.kid()]).collect();
        if let Some(divergence) = request
            .divergence(last.as_ref(), &roots)
            .context("the request")?
            .filter(|_| !self.allow)
        {
            bail!("{divergence} Check that --previous is its last grant. To issue the grant anyway, add --allow.");
        }
        let contents = self.contents(&request, last.as_ref(), now).context("--terms")?;
        // The root certifies its own key, because a site's chain must have two certificates to be recognised.
        let claims = IssuerClaims {
            issuer: root.kid(),
            cluster: "clu_root".parse()?,
            key: root.public(),
            issued_at: seconds(now),
            limits: IssuerLimits {
                expires_at: seconds(contents.until),
                path: PathLength::new(1),
                products: None,
                grace_max: None,
            },
        };
        let certificate = issue_certificate(root, None, &claims).context("--expires")?;
        let issuer = Issuer {
            key: root,
            certificate: &certificate,
            claims: &claims,
        };
        let warning = request
            .lacks_root(root.kid())
            .then(|| crate::lineage::root_warning(root.kid()));
        Ok((issuer.issue(&request, last.as_ref(), &contents, now)?, warning))
    }

    fn contents(&self, request: &Request, last: Option<&GrantClaims>, now: At) -> Result<Contents> {
        let site = request.claims.cluster.as_str();
        let TermsFile { customer, licenses } = serde_json::from_str(&pasted::document(self.terms))?;
        let granted = |line: &Line| {
            // The only license of a product keeps its id when its plan changes, so that the site's pools follow it.
            let is_only = licenses.iter().filter(|other| other.product == line.product).count() == 1;
            let id = id_of(&[site, &line.product, if is_only { "" } else { &line.plan }]);
            line.granted(LicenseId::from_bytes(*id.as_bytes()))
        };
        let licenses = licenses.iter().map(granted).collect::<Result<Vec<_>>>()?;
        for license in &licenses {
            check_reserved(&license.plan_terms().entitlements, &Entitlements::new()).map_err(anyhow::Error::msg)?;
            anyhow::ensure!(
                is_whole(Some(request.version.get()))
                    || license.settings.meters.values().all(|it| it.allowance.is_none()),
                "a limited meter needs release 0.6.0 at the site, with the upgrade finished; or give \"allowance\": null"
            );
        }
        Ok(Contents {
            customer,
            new: licenses.iter().map(|license| license.terms.id).collect(),
            version: ClusterVersion::NEWEST,
            meters: (licenses.iter())
                .filter_map(|it| carried(it, request, last, now))
                .collect(),
            licenses: (licenses.into_iter())
                .map(|license| Sold {
                    starts_at: now,
                    license,
                })
                .collect(),
            until: self.until.unwrap_or(now.after(DEFAULT_LIFE)),
        })
    }
}

/// The meters of a license that no cluster keeps. Their periods count from the first grant that had them, and the
/// request has their use.
fn carried(license: &GrantedLicense, request: &Request, last: Option<&GrantClaims>, now: At) -> Option<CarriedMeters> {
    let id = license.terms.id;
    let mut earlier = last
        .into_iter()
        .flat_map(|it| &it.counts)
        .filter_map(meter_claims::carried);
    let calendar = earlier.find(|it| it.license == id).map_or_else(
        || Calendar {
            starts: Period::ALL.map(|period| (now, period)).into(),
            paid: PaidTime {
                paid_until: At::MAX,
                works_until: At::MAX,
                renews: false,
            },
        },
        |it| it.calendar,
    );
    let counted: Vec<_> = request.claims.counts.iter().filter_map(meter_claims::counted).collect();
    let meter = |name: &Arc<str>, period: Period| {
        let known = counted.iter().find(|it| it.license == id && it.meter == *name);
        let (from, _) = period.around(calendar.starts.first().map_or(now, |it| it.0), now);
        CarriedMeter {
            open: known.map_or(PeriodCount::unused(period, from), |it| it.open),
            top_ups: Vec::new(),
        }
    };
    let meters = license.settings.meters.iter();
    let meters: BTreeMap<_, _> = meters
        .map(|(name, it)| (name.clone(), meter(name, it.period)))
        .collect();
    (!meters.is_empty()).then_some(CarriedMeters {
        license: id,
        calendar,
        meters,
    })
}

/// Verifies a grant under this root or an earlier one. The grant may have expired.
fn own_grant(file: &str, root: &SigningKey, earlier: Option<&RootSet>) -> Result<GrantClaims> {
    let file = crate::file_text(file);
    let issued_at = read_grant_unverified(&file)?.issued_at;
    let earlier = earlier.into_iter().flat_map(RootSet::keys).copied();
    let roots = RootSet::new(earlier.filter(|key| *key != root.public()).chain([root.public()]))?;
    anyhow::ensure!(
        roots.get(trust::root_of_grant(&file)?).is_some(),
        "it was issued under another root key; if that key was yours, pass a root file that contains the key with \
         --root"
    );
    Ok(verify_grant(&file, &roots, issued_at)?.claims)
}
