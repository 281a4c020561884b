//! Creates and updates customers, licenses and named seats from a table, for the command line and the console.
//!
//! An import stores no state. A call checks the whole table, compares it with the ledger and makes a part of the changes.
//! Ids and keys follow from the table, so any node can continue after any failure.
//!
//! Reading order: `read` lists the steps. `columns` matches the headings, `wanted` reads the rows, `recognise` finds their
//! licenses, `changes` makes the commands, and `work` proposes them.

mod access;
mod calendar;
mod changes;
mod columns;
mod customers;
mod differences;
mod findings;
mod headings;
mod key;
mod lists;
mod memberships;
mod memory;
mod new_license;
mod other_goods;
mod plans;
mod questions;
mod read;
mod recognise;
mod report;
mod request;
mod sheet;
mod shops;
mod status;
mod terms;
mod values;
mod version_5;
mod wanted;
mod work;

pub use memory::check_new_licenses;

use std::sync::Arc;

use axum::extract::State;
use axum::{Extension, Json as Answer};
use tokio::sync::Mutex;
use usher_api::Api;
use usher_api::auth::access::Vendor::Operator;
use usher_api::auth::access::staff;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::Json;
use usher_api::http::problem::ApiError;
use usher_api::routes::{Routes, routes};

use changes::{Changes, Stages};
use report::{ImportPreview, ImportProblem, ImportReport, LISTED_MAX};
use request::ImportRequest;
use work::Unfinished;

/// The body limit, which fits the largest table in base64.
const BODY_BYTES_MAX: usize = spreadsheet::BYTES_MAX / 2 * 3;

/// What the imports of one node share.
#[derive(Clone, Default)]
struct Imports {
    /// Tables are read one at a time, which limits their memory.
    reading: Arc<Mutex<()>>,
    unfinished: Unfinished,
}

pub fn routes() -> Routes<Api> {
    Routes::default()
        .protected(routes!(import_table), staff(Operator))
        .protected(routes!(preview_import), staff(Operator))
        .with_extension(Imports::default())
}

/// Import customers, licenses and named seats from a table. Nothing is changed unless the whole table is valid.
/// Existing objects are changed only with `update`. Repeat the call until `remaining` is 0.
#[utoipa::path(
    post, path = "/imports", tag = "licenses", request_body = ImportRequest,
    responses((status = 200, description = "The progress, and at the end the licenses.", body = ImportReport)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
async fn import_table(
    State(api): State<Api>,
    Extension(imports): Extension<Imports>,
    caller: Caller,
    Json { value: request, bytes }: Json<ImportRequest, BODY_BYTES_MAX>,
) -> Result<Answer<ImportReport>, ApiError> {
    let digest = api.lookup().derive("import", &bytes, "");
    drop(bytes);
    if request.check {
        return Ok(Answer(without_keys(imports.valid(&api, request).await?.report)));
    }
    let mut changes = match imports.unfinished.take(digest) {
        Some(changes) => changes,
        None => imports.valid(&api, request).await?,
    };
    let done = work::advance(&api, &caller, &mut changes.stages).await?;
    let report = &mut changes.report;
    (report.done, report.remaining) = (done, report.remaining - done);
    report.new_customers = Vec::new();
    if report.remaining == 0 {
        return Ok(Answer(changes.report));
    }
    let progress = ImportReport {
        notes: report.notes.clone(),
        questions: report.questions.clone(),
        effects: report.effects.clone(),
        new_customers: Vec::new(),
        differences: Vec::new(),
        licenses: Vec::new(),
        ..*report
    };
    changes.count();
    imports.unfinished.keep(&api, digest, changes);
    Ok(Answer(progress))
}

/// Show how a table is read: its columns, all its problems, and what an import would do. Nothing is changed.
#[utoipa::path(
    post, path = "/imports/preview", tag = "licenses", request_body = ImportRequest,
    responses((status = 200, description = "The preview, also of a table with problems.", body = ImportPreview)),
)]
async fn preview_import(
    State(api): State<Api>,
    Extension(imports): Extension<Imports>,
    _: Caller,
    Json { value: request, bytes }: Json<ImportRequest, BODY_BYTES_MAX>,
) -> Result<Answer<ImportPreview>, ApiError> {
    drop(bytes);
    let (mut preview, _) = imports.read(&api, request).await?;
    preview.report.licenses.truncate(LISTED_MAX);
    preview.report.new_customers.truncate(LISTED_MAX);
    preview.report.differences.truncate(LISTED_MAX);
    preview.report = without_keys(preview.report);
    Ok(Answer(preview))
}

impl Imports {
    async fn read(&self, api: &Api, request: ImportRequest) -> Result<(ImportPreview, Stages), ApiError> {
        let turn = Arc::clone(&self.reading).lock_owned().await;
        api.cluster().barrier().await?;
        let api = api.clone();
        let read = tokio::task::spawn_blocking(move || {
            let _turn = turn;
            read::read(&api, request)
        });
        read.await.map_err(ApiError::internal)?
    }

    /// The changes of a table, or all its problems.
    async fn valid(&self, api: &Api, request: ImportRequest) -> Result<Changes, ApiError> {
        let (
            ImportPreview {
                problems,
                problem_count,
                report,
                ..
            },
            stages,
        ) = self.read(api, request).await?;
        let unlisted = problem_count - problems.len();
        let more = (unlisted > 0).then(|| ("file", format!("{unlisted} more problems are not listed")));
        let mut fields = problems.iter().map(ImportProblem::as_field).chain(more);
        match fields.next() {
            None => Ok(Changes { stages, report }),
            Some((field, problem)) => Err(fields.fold(ApiError::field(field, problem), |error, (field, problem)| {
                error.and_field(field, problem)
            })),
        }
    }
}

fn without_keys(mut report: ImportReport) -> ImportReport {
    for license in &mut report.licenses {
        license.license_key = None;
    }
    report
}
