//! The list of the ledger's tables. `Table`, `RowKey` and `Row`, and the ledger's changes, rows and digest are
//! generated from it.
//!
//! A stored type is never edited. To add data to a plan or a license, add a setting. For other types, add a side table
//! with the same key.

/// Calls a macro with the list. Each line is:
///
/// `number "name" Table since version: module::Type(key fields) in field of the ledger[, sum own digest function];`
///
/// Numbers and names are stored and must never change. Table 0 is the [`Meta`](crate::meta::Meta) row.
macro_rules! tables {
    ($with:ident) => {
        $with! {
            1 "products" Products since V1: catalogue::Product(id: ProductId) in catalogue.products;
            2 "plans" Plans since V1: catalogue::Plan(id: PlanId) in catalogue.plans;
            3 "customers" Customers since V1: catalogue::Customer(id: CustomerId) in catalogue.customers;
            4 "licenses" Licenses since V1: catalogue::License(id: LicenseId) in catalogue.licenses;
            5 "sessions" Sessions since V1: seat::Session(no: SessionNo) in sessions.live, sum session_sum;
            6 "ended_sessions" EndedSessions since V1: seat::EndedSession(no: SessionNo) in sessions.ended;
            7 "ghosts" OfflineApps since V1: seat::OfflineApp(license: LicenseId, holder: HolderKey) in offline_apps.rows;
            8 "answers" Answers since V1: answer::Answer(request.id: RequestId) in answers.rows;
            9 "usage_hours" UsageHours since V1: history::UsageHour(license: LicenseId, hour: Hour) in hours.rows, sum hour_sum;
            10 "nodes" Nodes since V1: cluster::Node(id: NodeId) in members.nodes;
            11 "join_tokens" JoinTokens since V1: cluster::JoinToken(id: JoinTokenId) in members.join_tokens;
            12 "api_tokens" ApiTokens since V1: cluster::ApiToken(id: ApiTokenId) in members.api_tokens;
            13 "people" People since V1: people::Person(id: PersonId) in people.rows;
            14 "logins" Logins since V1: people::Login(id: LoginId) in people.logins;
            15 "invitations" Invitations since V1: people::Invitation(secret: SecretHash) in people.invitations;
            16 "token_uses" TokenUses since V1: people::TokenUse(token: ApiTokenId) in members.token_uses;
            17 "branding" Branding since V1: catalogue::Branding in branding;
            18 "identity_providers" IdentityProviders since V1: people::IdentityProvider(id: ProviderId) in identities.providers;
            19 "identities" Identities since V1: people::Identity(subject: SubjectHash) in identities.links;
            20 "session_users" SessionUsers since V1: people::SessionUser(session: SessionNo) in identities.users;
            21 "assignments" Assignments since V1: seat::Assignment(license: LicenseId, holder: HolderKey) in assignments.rows;
            22 "retention" Retention since V1: history::Retention in retention;
            23 "epochs" Epochs since V2: cluster::Epoch(number: u16) in epochs;
            24 "extra_seats" ExtraSeats since V2: catalogue::ExtraSeats(license: LicenseId) in catalogue.temporary.seats;
            25 "previous_keys" PreviousKeys since V2: catalogue::PreviousKey(license: LicenseId) in catalogue.temporary.keys;
            26 "documents" Documents since V2: document::Document(key: DocumentKey) in documents;
            27 "site" Site since V2: site::Site in site;
            28 "loans" Loans since V2: loan::Loan(session: SessionNo) in sessions.loans.rows;
            29 "session_machines" SessionMachines since V3: seat::SessionMachine(session: SessionNo) in machines.rows;
            30 "plan_extras" PlanExtras since V3: catalogue::PlanExtras(plan: PlanId) in catalogue.settings.extras;
            31 "license_dates" LicenseDates since V3: catalogue::LicenseDates(license: LicenseId) in catalogue.settings.dates;
            32 "activations" Activations since V3: activation::Activation(license: LicenseId, no: ActivationNo) in activations.rows;
            33 "turnover" Turnover since V3: activation::Turnover(license: LicenseId) in activations.turnover;
            34 "recreated" Recreated since V3: activation::Recreated(license: LicenseId, no: ActivationNo) in activations.recreated;
            35 "plan_units" PlanUnits since V3: catalogue::PlanUnits(plan: PlanId) in catalogue.settings.units;
            36 "license_units" LicenseUnits since V3: sharing::LicenseUnits(license: LicenseId) in sharing.licenses;
            37 "license_rules" LicenseRules since V3: sharing::LicenseRules(license: LicenseId) in sharing.rulebooks.rows;
            38 "holdings" Holdings since V3: sharing::Holding(session: SessionNo) in sharing.holdings.rows;
            39 "tickets" Tickets since V3: sharing::Ticket(no: TicketNo) in sharing.queues.rows;
            40 "provider_scopes" ProviderScopes since V3: people::ProviderScope(provider: ProviderId) in identities.scopes;
            41 "plan_settings" PlanSettings since V4: catalogue::SettingsOfPlan(plan: PlanId) in catalogue.settings.plans;
            42 "license_settings" LicenseSettings since V4: catalogue::SettingsOfLicense(license: LicenseId) in catalogue.settings.licenses;
            43 "closings" Closings since V4: seat::Closing(license: LicenseId, by: Seq) in sessions.closings;
            44 "returned_permits" ReturnedPermits since V4: activation::ReturnedPermits(license: LicenseId) in activations.returned;
            45 "erasures" Erasures since V4: erasure::Erasure(no: Seq) in erasures;
            46 "session_computers" SessionComputers since V4: seat::SessionComputer(session: SessionNo) in machines.computers;
            47 "clock_lag" ClockLag since V4: cluster::ClockLag in clock_lag;
            48 "ticket_instances" TicketInstances since V4: sharing::TicketInstance(ticket: TicketNo) in sharing.queues.instances;
            49 "meter_accounts" MeterAccounts since V5: meter::MeterAccount(license: LicenseId, id: MeterId) in meters.accounts;
            50 "top_ups" TopUps since V5: meter::TopUp(license: LicenseId, id: TopUpId) in meters.top_ups;
            51 "holds" Holds since V5: meter::Hold(id: HoldId) in meters.holds;
            52 "explanations" Explanations since V6: answer::Explanation(request: RequestId) in answers.explanations, sum unhashed;
            53 "statements" Statements since V6: sale::StatementsOfLicense(license: LicenseId) in sales.statements;
            54 "last_changes" LastChanges since V6: sale::LastChange(license: LicenseId) in sales.last_changes;
            55 "moves" Moves since V6: catalogue::Move(license: LicenseId) in catalogue.moves;
            56 "grant_part" GrantPart since V6: site::GrantPart in granted.part;
            57 "granted_meters" GrantedMeters since V6: site::GrantedMeters(license: LicenseId) in granted.meters;
            58 "site_periods" SitePeriods since V6: site::SitePeriods(license: LicenseId, id: MeterId) in granted.periods;
            59 "pool_days" PoolDays since V6: site::PoolDay(pool: LicenseId, day: Hour) in granted.days;
        }
    };
}
pub(crate) use tables;
