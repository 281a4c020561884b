// Written by `npm run types` from docs/openapi.json.

export interface paths {
    "/api/v1/activations": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Find activated machines and trials in all licenses. With a search, a page can be short and still have a `next_cursor`. */
        get: operations["find_activations"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/activations/check": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Renew a permit. Only `ACTIVATION_ENDED` and a revoked, suspended or expired license stop the presented one. */
        post: operations["check_permit"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/activations/deactivate": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Deactivate the calling machine, which frees its seat and costs a move. The client then deletes its permit. */
        post: operations["deactivate_own_machine"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/activations/list": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** List the activated machines of a license, if its plan lets applications do that. */
        post: operations["list_machines"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/audit": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Show the audit log. A node that joined later lacks earlier records, and records older than the retention period are
         *     deleted. With a selective filter, a page can be short or empty and still have a position for the next one. `size` and
         *     `root` come from the ledger, and can include records that were added during the call.
         */
        get: operations["list_audit"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/audit/checkpoints": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Sign a checkpoint of the audit log. A third party that keeps it can check that later exports contain the same history. Each
         *     call adds a record, which is the checkpoint's last one.
         */
        post: operations["create_audit_checkpoint"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/audit/export": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get a signed page of the audit log. An export is a checkpoint followed by all pages up to its size. */
        get: operations["export_audit"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/billing/adoptions": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Preview or adopt the running subscriptions of a price, a few with each call. Repeating a call is safe. */
        post: operations["adopt_subscriptions"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/billing/figures": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get the sales figures, calculated from the history of sales. */
        get: operations["get_sales_figures"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/billing/payments": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** List one-time payments, also those without a license, the newest first. */
        get: operations["list_payments"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/billing/payments/{id}/receipt": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get the receipt and the invoice of a one-time payment. They stay with the payer if the license moves. */
        get: operations["get_payment_receipt"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/billing/portal": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Open Stripe's portal for the card, the address and invoices. It works in every state of a subscription. */
        post: operations["open_billing_portal"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/billing/prices": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** List the active prices at Stripe that can buy seats, at most 1,000. */
        get: operations["list_prices"];
        put?: never;
        /** Create a price at Stripe, and a product for its plan. The key must be able to write both. An offer puts it on sale. */
        post: operations["create_price"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/billing/purchases": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Buy a plan. Free plans, trials and purchases by invoice are complete at once; otherwise send the buyer to Stripe. */
        post: operations["start_purchase"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/billing/purchases/{id}/complete": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Get the license of a purchase without waiting for Stripe's webhook. Repeat the call while the purchase is `pending`. */
        post: operations["complete_purchase"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/billing/search": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Find the sale to which an invoice or a payment belongs. Stripe finds a new invoice by its number after about a minute. */
        get: operations["find_sale"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/billing/settings": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get the billing settings. */
        get: operations["get_billing_settings"];
        put?: never;
        post?: never;
        /** Delete the API key and the webhook secrets. Stripe continues to charge, but licenses are no longer extended. */
        delete: operations["disconnect_stripe"];
        options?: never;
        head?: never;
        /** Change the billing settings. A new key or policy is then applied to all subscriptions. */
        patch: operations["change_billing_settings"];
        trace?: never;
    };
    "/api/v1/billing/subscriptions": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** List subscriptions, also those without a license. */
        get: operations["list_subscriptions"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/billing/sync": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Look for missed events now. The work is done when `pending` is 0. */
        post: operations["sync_with_stripe"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/billing/test": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Test the connection to Stripe. With a temporary customer, it opens and expires a payment page for each offered price. */
        post: operations["test_stripe"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/billing/test-licenses": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** List the licenses that were bought in test mode and have not ended. */
        get: operations["list_test_licenses"];
        put?: never;
        post?: never;
        /** Revoke the licenses that were bought in test mode. This cannot be undone. */
        delete: operations["revoke_test_licenses"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/billing/webhook": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Receive a classic or thin event from Stripe, of up to 1 MiB. Its signature authorises the call. */
        post: operations["receive_stripe_event"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/billing/webhook-endpoint": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Create the webhook endpoint at Stripe and store its secret. An existing one is enabled, and gets all events and the present address. */
        post: operations["set_up_webhook_endpoint"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/branding": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get the branding. Requires no authentication, and works without a quorum. */
        get: operations["get_branding"];
        /** Set the branding. */
        put: operations["set_branding"];
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/branding/logo": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get the logo. Requires no authentication. */
        get: operations["get_logo"];
        /** Set the logo. */
        put: operations["set_logo"];
        post?: never;
        /** Remove the logo. */
        delete: operations["remove_logo"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/cluster": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get the status of the cluster. */
        get: operations["get_cluster"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/cluster/backups": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Show the last good backup, and the backup settings and work of each node. */
        get: operations["get_backups"];
        put?: never;
        /**
         * Start a backup on the responding node. It contains every change that was confirmed before this call. `GET
         *     /cluster/backups` shows its progress and result. A repeated call may make another backup.
         */
        post: operations["create_backup"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/cluster/certificates/retry": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Order the public certificates that have failed again now, unless they wait for a rate limit. `GET /cluster` shows the
         *     result.
         */
        post: operations["retry_certificates"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/cluster/clock/confirm": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Confirm that the system clocks of the nodes are right. The cluster clock then steps forward to their time. This is
         *     necessary only if they are more than seven days ahead of it and not synchronised with a time server. It cannot be
         *     undone.
         */
        post: operations["confirm_clock"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/cluster/endless-certificate": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get the products for which the cluster can issue endless permits. */
        get: operations["get_endless_certificate"];
        /** Install an endless certificate. It replaces the previous one, and must cover every product with an endless plan. */
        put: operations["install_endless_certificate"];
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/cluster/former-names/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post?: never;
        /** Remove a former name from the API's certificates, within 10 seconds. Applications that use it can then not connect. */
        delete: operations["forget_former_name"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/cluster/join-tokens": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** List join tokens in id order, including used ones. */
        get: operations["list_join_tokens"];
        put?: never;
        /** Create a join token. Only this response contains its secret. */
        post: operations["create_join_token"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/cluster/limits": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Show the limits for customers, and who was limited in the last 24 hours. */
        get: operations["get_limits"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/cluster/nodes/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get the status of a node: version, disk, clock and certificate. Works without a quorum. */
        get: operations["get_node"];
        put?: never;
        post?: never;
        /**
         * Remove a node permanently. Its number is never reused; to return, the node must join again with a new one. Rejected
         *     if the cluster would lose its quorum without the node, or its only node that can sign.
         */
        delete: operations["remove_node"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/cluster/nodes/{id}/can-stop": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Check whether the cluster keeps its majority, its history and a node that can sign while a node is stopped. */
        get: operations["can_stop_node"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/cluster/service-levels": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Show the number, failures and duration of the seat calls of the last hour, on all nodes together. */
        get: operations["get_service_levels"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/cluster/transfer": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Transfer the leadership to another node. Any node accepts this call and forwards it to the leader. */
        post: operations["transfer_lead"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/cluster/upgrade": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Show the progress of an upgrade: the release that each node runs, and what to do before it can be finished. */
        get: operations["get_upgrade"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/cluster/upgrade/finish": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Finish an upgrade: enable the commands and rules of the new release on all nodes. This cannot be undone; earlier
         *     releases then refuse the nodes' data. Refused while a node does not respond or runs an earlier release. Calling it again
         *     changes nothing.
         */
        post: operations["finish_upgrade"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/customers": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** List customers, in id order or sorted. */
        get: operations["list_customers"];
        put?: never;
        /** Create a customer. */
        post: operations["create_customer"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/customers/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get a customer. */
        get: operations["get_customer"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        /** Change a customer. */
        patch: operations["change_customer"];
        trace?: never;
    };
    "/api/v1/grant": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Show the grant under which this cluster runs, with its pools. */
        get: operations["get_grant"];
        /**
         * Install a grant. The first one makes this cluster a site permanently. Licenses and sessions beyond it are reduced or
         *     ended. Installing the same grant again changes nothing.
         */
        put: operations["install_grant"];
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/grant/inspect": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Verify a request, grant or usage file and show its contents. Nothing is changed. A file that is damaged, forged,
         *     expired or under another root is an invalid `file`.
         */
        post: operations["inspect_site_file"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/grant/pools": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Create a pool: a license with a share of the granted seats. Change it like any other license. */
        post: operations["create_pool"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/grant/requests": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Create a request for a first grant or a renewal. Nothing is sent to the vendor. */
        post: operations["request_grant"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/grant/usage": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Create a signed report of this site's usage. Nothing is sent to the vendor. */
        post: operations["report_site_usage"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/identity-providers": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** List identity providers, in id order. */
        get: operations["list_identity_providers"];
        put?: never;
        /** Create an identity provider. It can be used for sign-in, for tokens when seats are acquired, or both. */
        post: operations["create_identity_provider"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/identity-providers/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get an identity provider. */
        get: operations["get_identity_provider"];
        put?: never;
        post?: never;
        /** Delete an identity provider. All people with a linked account are signed out. */
        delete: operations["remove_identity_provider"];
        options?: never;
        head?: never;
        /** Change an identity provider. */
        patch: operations["change_identity_provider"];
        trace?: never;
    };
    "/api/v1/identity-providers/{id}/check": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Check that the responding node can fetch an identity provider's discovery document and keys. The client ID and the secret
         *     are not checked, and nothing is fetched from GitHub.
         */
        get: operations["check_identity_provider"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/imports": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Import customers, licenses and named seats from a table. Nothing is changed unless the whole table is valid, and
         *     what exists is changed only with `update`. Repeat the call until `remaining` is 0.
         */
        post: operations["import_table"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/imports/preview": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Show how a table is read: its columns, all its problems, and what an import would do. Nothing is changed. */
        post: operations["preview_import"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** List licenses, in id order or sorted. */
        get: operations["list_licenses"];
        put?: never;
        /** Create a license. The response contains the license key, which the server does not store. */
        post: operations["create_license"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/acquire": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Acquire a seat. If the license's seats are activations, this activates the machine. */
        post: operations["acquire_seat"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/check": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Check a license key, for diagnosis. No seat is taken and nothing is recorded. */
        post: operations["check_license_key"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/free": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Count what is free of a unit, for a job scheduler. */
        post: operations["count_free"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/heartbeat": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        /** Renew a seat. The response has the same members as for acquire, with a new token. */
        put: operations["keep_seat"];
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/heartbeats": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        /** Renew many seats. Each session has its own result. */
        put: operations["keep_seats"];
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/release": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Release a seat. For clients and proxies that drop the body of a DELETE request. */
        post: operations["release_seat_by_post"];
        /** Release a seat, or give up a ticket. Repeating the call changes nothing and is not an error. */
        delete: operations["release_seat"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/return": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Return a borrowed seat. The return code authorises the call. For ten minutes, repeating it is not an error. */
        post: operations["return_seat"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/wait": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Wait for the turn of a ticket. Call it again until `ready` is true: that also keeps the ticket alive. */
        post: operations["wait_for_turn"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get a license. */
        get: operations["get_license"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        /** Change a license's plan, seats, entitlements, late period or end of updates. */
        patch: operations["change_license"];
        trace?: never;
    };
    "/api/v1/licenses/{id}/activate": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Activate a machine without a network. A machine that is activated already gets a new permit and takes no other seat. */
        post: operations["activate_machine"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/activation": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get the download link and the activation text of a license, and how the caller gets its key. */
        get: operations["get_license_activation"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/activations": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** List the activated machines of a license, the oldest first. */
        get: operations["list_activations"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/add-units": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Add to a unit of a license until a date. Additions add up, and end by themselves. */
        post: operations["add_units"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/analytics/activations": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Show how many computers were activated and deactivated on each day. */
        get: operations["get_activations_by_day"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/analytics/chargeback": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Show the sessions, seat-hours and unit-hours of each project, group or user. */
        get: operations["get_chargeback"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/analytics/duration-curve": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Show for which share of the time at least N seats were in use. */
        get: operations["get_duration_curve"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/analytics/forecast": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Show when the daily peaks will reach the capacity, if the trend continues. */
        get: operations["get_forecast"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/analytics/heat-map": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Show which hours of the week are busy. */
        get: operations["get_heat_map"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/analytics/idle": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Show how many seats were never needed. */
        get: operations["get_idle_seats"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/analytics/peaks": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Show the exact peak of each hour, with the capacity and the refusals. */
        get: operations["get_peaks"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/analytics/units": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Show the peak and the average use of each unit per day, with its amount and the refusals. */
        get: operations["get_unit_usage"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/analytics/versions": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Show which versions of the application hold seats now. They are not part of the history. */
        get: operations["get_versions"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/analytics/waiting": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Show how long requests waited in the queue, in total and per day. */
        get: operations["get_waiting_times"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/analytics/what-if": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Show how many refusals and waits more seats, or more of a unit, would have avoided. The recorded history is replayed. */
        get: operations["get_what_if"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/assign": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Assign a seat to an e-mail address. The user does not need to have signed in before. Repeating the call changes
         *     nothing.
         */
        post: operations["assign_seat"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/assignments": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** List the assigned seats of a license, in holder order or sorted. */
        get: operations["list_assignments"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/billing": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get what Stripe last said about a license, and what usher made of it. */
        get: operations["get_license_billing"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/billing/cancel": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Cancel a subscription at the end of its period; at once if it is overdue or paused. */
        post: operations["cancel_subscription"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/billing/change": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Change seats or plan at once. More is charged now; less gives a credit. */
        post: operations["change_subscription"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/billing/invoices": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** List the invoices of a license's present subscription or of its one-time payments, newest first. */
        get: operations["list_invoices"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/billing/pay": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Charge the open invoices of a subscription now. A new card alone does not pay them. */
        post: operations["pay_open_invoices"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/billing/preview": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Preview a change of seats or plan. Nothing is changed. */
        post: operations["preview_subscription_change"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/billing/resume": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Withdraw a cancellation that has not taken effect yet. */
        post: operations["resume_subscription"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/borrow": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Borrow a seat for a machine without a network. The seat is in use until the loan ends, is returned, or is written
         *     off. The same request of a machine gets the same loan again, with its original end.
         */
        post: operations["borrow_seat"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/deactivate": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Deactivate a machine. Its seat is free immediately, and it stops at its next check. For a customer, this costs a move.
         *     An activation that has ended is no error.
         */
        post: operations["deactivate_machine"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/end-addition": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** End an addition now. Live sessions continue. */
        post: operations["end_addition"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/end-extra-seats": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** End a license's extra seats now. Live sessions continue. */
        post: operations["end_extra_seats"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/end-previous-key": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Stop accepting a license's previous key now. Live sessions continue. */
        post: operations["end_previous_key"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/end-sessions": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** End all sessions and tickets of a license, except loans, to free their memory. Its applications acquire again. */
        post: operations["end_license_sessions"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/end-ticket": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** End a ticket. A client that still waits joins at the end of the queue. */
        post: operations["end_ticket"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/extend": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Change when a license expires: to a later or earlier date, or by a duration. */
        post: operations["extend_license"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/extend-trial": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Change when one machine's trial ends, even after it has ended. */
        post: operations["extend_trial"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/extra-seats": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Give a license extra seats until a date. They replace any extra seats that it has, and end by themselves. */
        post: operations["set_extra_seats"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/free-token": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Get the token with which a job scheduler counts what is free of a license. */
        post: operations["get_free_token"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/ghosts": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** List a license's ghosts in holder order: clients that went silent and may still run offline. */
        get: operations["list_ghosts"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/loans": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** List the borrowed seats of a license, the oldest first. */
        get: operations["list_loans"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/move": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Move a license to another customer, with its key, its seats in use, its named seats, its rules and its history. */
        post: operations["move_license"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/moves": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get the moves of a license whose seats are activations. Applications have as many again. */
        get: operations["get_moves"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/queue": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get the first tickets of a license's queue, and the sessions that they wait for. */
        get: operations["get_queue"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/reinstate": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Reinstate a suspended license. */
        post: operations["reinstate_license"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/revoke": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Revoke a license permanently. Live sessions continue until their next heartbeat. */
        post: operations["revoke_license"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/rotate-key": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Rotate a license's key. By default, the old key stops working immediately and live sessions continue. A key from
         *     before an earlier rotation always stops working.
         */
        post: operations["rotate_license_key"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/rules": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get the rules of a license. */
        get: operations["get_rules"];
        /** Replace the rules of a license. They apply to new requests, and end no session. Equal rules keep their version. */
        put: operations["set_rules"];
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/rules/test": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Show which rules a request would meet. Nothing is changed. */
        post: operations["test_rules"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/rules/translate": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Translate an options file of FlexNet or RLM into rules. Nothing is changed. */
        post: operations["translate_options"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/share-key": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Allow or forbid that members see the key of a sold license. */
        post: operations["share_license_key"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/show-key": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Show the key of a trial, or that of a sold license until it is rotated; to members only if it is shared. The audit log records it. */
        post: operations["show_license_key"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/suspend": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Suspend a license. Live sessions continue until their next heartbeat. */
        post: operations["suspend_license"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/unassign": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Unassign a seat. Sessions that use it end immediately; their clients are informed, with the reason, at their next
         *     heartbeat.
         */
        post: operations["unassign_seat"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/licenses/{id}/units": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get how much of its seats and units a license has, and how much is used, reserved and free. */
        get: operations["get_units"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        /** Give a license its own amounts of units, or units that its plan lacks. A smaller amount ends no session. */
        patch: operations["set_own_units"];
        trace?: never;
    };
    "/api/v1/licenses/{id}/usage": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Show a license's usage per hour, oldest first. Hours without usage are omitted. An hour that has just ended can be
         *     missing for a second.
         */
        get: operations["get_usage"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/logins": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** List your own logins. */
        get: operations["list_logins"];
        put?: never;
        /**
         * Sign in. The response contains the person and sets a cookie for further calls: `__Host-usher_login` over TLS, or
         *     `usher_login` over plain HTTP on loopback.
         */
        post: operations["sign_in"];
        /** Sign out everywhere. Ends all your logins, including the current one. */
        delete: operations["sign_out_everywhere"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/logins/current": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post?: never;
        /** Sign out. Ends the login with which this call is made. */
        delete: operations["sign_out"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/logins/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post?: never;
        /** End one of your own logins. */
        delete: operations["end_login"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/mail/keys": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Mail license keys to their customers. A key is mailed to an address once, unless that mail has failed. */
        post: operations["mail_license_keys"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/mail/render": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Preview a mail with example data. Nothing is saved or sent. */
        post: operations["render_mail"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/mail/settings": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get the mail settings. */
        get: operations["get_mail_settings"];
        /**
         * Set the SMTP server. The leader then tests it; read the settings until `health.state` is no longer `testing`. Mails
         *     from the time without a server are not sent.
         */
        put: operations["set_mail_settings"];
        post?: never;
        /** Remove the SMTP server. No mails are sent afterwards, and sign-up with a password is off. */
        delete: operations["remove_mail_settings"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/mail/templates": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** List the kinds of mail with their wording. */
        get: operations["list_mail_templates"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/mail/templates/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get the wording of a kind of mail. */
        get: operations["get_mail_template"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        /** Change the wording of a kind of mail, or switch it on or off. */
        patch: operations["change_mail_template"];
        trace?: never;
    };
    "/api/v1/mail/test": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Queue a mail with example data. It is tried once; read it again for the result. */
        post: operations["send_test_mail"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/mails": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** List the mails of the last 45 days, the newest first. */
        get: operations["list_mails"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/mails/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get a mail. */
        get: operations["get_mail"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/mails/{id}/resend": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Send a mail again to the same address. A queued mail is tried at once. */
        post: operations["resend_mail"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/me": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get the caller: the signed-in person, or the API token. */
        get: operations["get_me"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        /** Change your own name. */
        patch: operations["change_me"];
        trace?: never;
    };
    "/api/v1/me/confirm-email": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Confirm your own address with the link that was mailed to it. */
        post: operations["confirm_email"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/me/email-confirmation": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Mail a link that confirms your own address, at most three times per hour. */
        post: operations["request_email_confirmation"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/me/login-codes": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Create a login code, with which a program on your machine can get a user token. */
        post: operations["create_login_code"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/me/password": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        /** Change your password. All your other logins end. */
        put: operations["change_password"];
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/me/sessions/{id}/revoke": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Revoke one of your own sessions, for example of an application that is still running on another machine. A session
         *     is yours if it was acquired with your user token, or with an identity provider's token for an account that is linked
         *     to you.
         */
        post: operations["revoke_own_session"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/me/totp": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Set up a second factor. */
        post: operations["set_up_totp"];
        /** Remove the second factor. */
        delete: operations["remove_totp"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/me/user-tokens": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Create a user token for yourself. Applications send it as `jwt_token`. */
        post: operations["create_user_token"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/offers": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** List what is for sale, by position and then by price. Needs no credentials. */
        get: operations["list_offers"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/openapi.json": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** This document. */
        get: operations["get_openapi"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/password-reset": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** List the ways to reset a forgotten password. */
        get: operations["get_password_reset"];
        put?: never;
        /**
         * Mail a link that resets a password, at most three times per hour to one address. The vendor's staff, disabled people
         *     and people without a password get none.
         */
        post: operations["start_password_reset"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/password-reset/finish": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Set a new password and end all logins. The link works once, and a second factor remains. Afterwards, sign in. */
        post: operations["finish_password_reset"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/password-reset/preview": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Check a link that resets a password without using it. */
        post: operations["preview_password_reset"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/people": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** List people, in id order or sorted. */
        get: operations["list_people"];
        put?: never;
        /** Create a person. Only this response contains the link for choosing a password. */
        post: operations["create_person"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/people/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get a person. */
        get: operations["get_person"];
        put?: never;
        post?: never;
        /** Delete a person. They can no longer sign in. The audit log keeps their actions under their id. */
        delete: operations["remove_person"];
        options?: never;
        head?: never;
        /**
         * Change a person. The last owner who can sign in cannot be demoted or disabled. A new address replaces an open link, and
         *     a move to another customer, or between a customer and the staff, resets the person's access.
         */
        patch: operations["change_person"];
        trace?: never;
    };
    "/api/v1/people/{id}/identities": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post?: never;
        /**
         * Remove the links to a person's accounts at identity providers, for example if they have a new account there. All
         *     their logins end. The next sign-in links an account by its e-mail address again.
         */
        delete: operations["unlink_identities"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/people/{id}/invitation": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Create a new link for choosing a password, if the first one has expired or the person forgot their password. Earlier
         *     links stop working; the current password remains valid until the link is used.
         */
        post: operations["invite_person"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/people/{id}/logins": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post?: never;
        /** End all logins of a person. They must sign in again. */
        delete: operations["end_logins"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/personal-data/erase": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Erase the names, addresses, host names and reasons of a customer or a person, on every node. This cannot be undone. Licenses
         *     and amounts stay. If the call fails, repeat it.
         */
        post: operations["erase_personal_data"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/personal-data/export": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Get everything that is stored about a customer or a person. The audit log records it. The call reads the whole audit log. */
        post: operations["export_personal_data"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/personal-data/preview": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Show what an erasure would remove, and what is in its way. Nothing is changed. */
        post: operations["preview_erasure"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/plans": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** List plans, in id order. */
        get: operations["list_plans"];
        put?: never;
        /** Create a plan. A trial also gets its license, whose key is in the response and in the product file. */
        post: operations["create_plan"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/plans/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get a plan. */
        get: operations["get_plan"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        /** Change a plan. */
        patch: operations["change_plan"];
        trace?: never;
    };
    "/api/v1/plans/{id}/offer": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get the offer of a plan. */
        get: operations["get_offer"];
        /** Replace the offer of a plan. Existing subscriptions keep their prices and their licenses. */
        put: operations["set_offer"];
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/products": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** List products, in id order. */
        get: operations["list_products"];
        put?: never;
        /** Create a product. */
        post: operations["create_product"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/products/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get a product. */
        get: operations["get_product"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        /** Change a product. */
        patch: operations["change_product"];
        trace?: never;
    };
    "/api/v1/products/{id}/file": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get a product's file, which every SDK takes as the option `product_file`. */
        get: operations["get_product_file"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/refusals": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * List refusals, latest first. Attempts of one holder for the same reason count as one refusal if each comes within
         *     ten minutes of the previous one. With a selective filter, a page can be short and still have a `next_cursor`.
         */
        get: operations["list_refusals"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/refusals/explain": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Explain a refusal to the refused user, by the link in the error. No account is needed. */
        post: operations["explain_refusal"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/refusals/help": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** List the refusals that the users of a kind of license can get, with what to do. */
        get: operations["list_refusal_help"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/refusals/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Explain a refusal. */
        get: operations["get_refusal"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/retention": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get the retention setting. */
        get: operations["get_retention"];
        /**
         * Set how long history is kept. Older history is deleted permanently, starting one day after the change, so you can
         *     revert the setting until then. Sending the same setting again changes nothing. Changes of the catalogue, of people
         *     and of the cluster are kept forever.
         */
        put: operations["set_retention"];
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/root-keys": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Get the vendor's public root keys. An application must contain this file, and must not load it from the server that
         *     it verifies.
         */
        get: operations["get_root_keys"];
        put?: never;
        /**
         * Add the keys of a root file, so that the cluster accepts certificates and grants under them. The keys that the file
         *     withdraws are withdrawn here too, except for those that the cluster still depends on.
         */
        post: operations["add_root_keys"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/root-keys/{kid}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post?: never;
        /** Remove a root key. It is refused while a certificate or the grant of the cluster is under this key. */
        delete: operations["remove_root_key"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/sessions": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** List live sessions in the order of grants; with `license`, in holder order. */
        get: operations["list_sessions"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/sessions/stream": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Stream changes of sessions as server-sent events. The first event is `ready`: list the sessions after it, and you
         *     miss no change. `changes` contains sessions that were granted, renewed or ended. After `anew`, reload the list. The
         *     stream ends after `seconds`, when the login ends, and when the node shuts down.
         */
        get: operations["stream_sessions"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/sessions/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get a session that is live or ended within the last minutes. */
        get: operations["get_session"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/sessions/{id}/revoke": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Revoke a session. Its client is informed, with the reason, at its next heartbeat. */
        post: operations["revoke_session"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/sessions/{id}/write-off": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Write off the borrowed seat of a lost machine. The seat is free immediately, although the machine's token works until
         *     its end. A session that has already ended is returned unchanged.
         */
        post: operations["write_off_seat"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/setup": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Choose a password with a set-up or invitation link. The link works only once. Afterwards, sign in. */
        post: operations["set_up"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/setup/preview": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Check a set-up or invitation link without using it. */
        post: operations["preview_link"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/shop/purchases": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Buy a plan without an account: send the buyer to the payment page. The response sets the cookie that gets the key afterwards. */
        post: operations["start_guest_purchase"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/shop/purchases/{id}/complete": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Get the key of a purchase without an account, with the cookie of its start. Repeat the call while the purchase is `pending`. */
        post: operations["complete_guest_purchase"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/shop/test-purchases": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Buy a plan as a buyer without an account does. This also works in test mode, in which anybody could pay with a test card. */
        post: operations["start_test_purchase"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/sign-in/callback": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Complete a sign-in after the provider's redirect. Only works in the browser in which it was started. */
        get: operations["finish_sign_in"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/sign-in/link": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get whether people can sign in with a mailed link. */
        get: operations["get_sign_in_link"];
        /** Choose whether mailed links also open the customers that staff have made or imported. */
        put: operations["set_sign_in_link"];
        /**
         * Mail a link that signs in, at most three times per hour to one address. Only two kinds of address get one: that of a
         *     customer's person, if it is confirmed and has no account at an identity provider, and that of a customer without people.
         */
        post: operations["start_sign_in_link"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/sign-in/link/claim": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Add purchases to the account of a mailed link, with their licenses, payments and subscriptions. The link is not used up. */
        post: operations["claim_purchases"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/sign-in/link/finish": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Sign in with a link. It works once; a missing or wrong second factor does not use it up. */
        post: operations["finish_sign_in_link"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/sign-in/link/preview": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Check a link that signs in without using it. */
        post: operations["preview_sign_in_link"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/sign-in/providers": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** List the identity providers with which people can sign in. */
        get: operations["list_sign_in_providers"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/sign-in/start": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Start a sign-in with an identity provider. Redirects the browser to the provider. */
        get: operations["start_sign_in"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/sign-up": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** List the ways to sign up. */
        get: operations["get_sign_up"];
        put?: never;
        /** Start a sign-up with a password. Mails a link, at most three times per hour to one address, and creates no account. */
        post: operations["start_sign_up"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/sign-up/finish": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Finish a sign-up: create a customer and its admin, and sign in. The call can be repeated with the same password. */
        post: operations["finish_sign_up"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/sign-up/preview": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Check a sign-up link without using it. */
        post: operations["preview_sign_up"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/sites": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** List the sites that got a grant from this cluster. */
        get: operations["list_sites"];
        put?: never;
        /**
         * Issue a grant for a site's request. Its licenses can then no longer be used on this cluster. A request of a restored or
         *     copied site is refused with a conflict, and stored as the site's `refused`.
         */
        post: operations["issue_grant"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/sites/renewals": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Renew a grant, for a site that may fetch renewals. The signature of the request authorises the call. */
        post: operations["fetch_renewal"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/sites/usage": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Import a site's usage report into the usage and figures of its licenses. Reports may overlap. */
        post: operations["import_site_usage"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/sites/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get a site with its last grant. */
        get: operations["get_site"];
        put?: never;
        post?: never;
        /** Remove a site, so that its licenses can be used elsewhere. Its last grant stays valid until it expires. */
        delete: operations["remove_site"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/summary": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get an overview of all licenses. */
        get: operations["get_summary"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/time-zone": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get the vendor's time zone. */
        get: operations["get_time_zone"];
        /** Set the vendor's time zone. Existing licenses keep their start and end. */
        put: operations["set_time_zone"];
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/tokens": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** List API tokens in id order, including revoked ones. */
        get: operations["list_tokens"];
        put?: never;
        /** Create an API token. Only this response contains its secret. */
        post: operations["create_token"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/tokens/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get an API token, without its secret. */
        get: operations["get_token"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/tokens/{id}/revoke": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Revoke an API token. Repeating the call changes nothing. */
        post: operations["revoke_token"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/user-tokens": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Exchange a login code and its code verifier for a user token. */
        post: operations["redeem_login_code"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/webhook-deliveries": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** List the webhook deliveries of the last 14 days, the newest first. */
        get: operations["list_webhook_deliveries"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/webhook-deliveries/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get a webhook delivery. */
        get: operations["get_webhook_delivery"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/webhook-deliveries/{id}/resend": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Send an event again, with the same `webhook-id` and body. */
        post: operations["resend_webhook_delivery"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/webhooks": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** List the webhook endpoints. */
        get: operations["list_webhooks"];
        put?: never;
        /** Create a webhook endpoint. It receives the events from now on. Only this response contains its secret. */
        post: operations["create_webhook"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/webhooks/{id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /** Get a webhook endpoint. */
        get: operations["get_webhook"];
        put?: never;
        post?: never;
        /** Delete a webhook endpoint. Its pending deliveries fail. */
        delete: operations["remove_webhook"];
        options?: never;
        head?: never;
        /** Change, disable or enable a webhook endpoint. */
        patch: operations["change_webhook"];
        trace?: never;
    };
    "/api/v1/webhooks/{id}/replay": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Send the events since a time again that an endpoint has not accepted. Repeating the call can send an event once more. */
        post: operations["replay_webhook"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/webhooks/{id}/rotate-secret": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Replace the secret of a webhook endpoint. During the overlap, requests have a signature for each of the two secrets. */
        post: operations["rotate_webhook_secret"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/api/v1/webhooks/{id}/test": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /** Queue the event `ping` for an endpoint. It is tried once; read the delivery again for the result. */
        post: operations["test_webhook"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
}
export type webhooks = Record<string, never>;
export interface components {
    schemas: {
        /** @description The fields that all figures have. */
        AboutFigure: components["schemas"]["SitePurchases"] & {
            /**
             * @description `true` if the license is granted to a site. The period is then limited to what the site has reported, and is empty
             *     without a report. Waits, names and the effect of more seats are never reported. Missing otherwise.
             */
            at_site?: boolean | null;
            /** @description Whether this node has the complete history of the requested period. */
            complete: boolean;
            erased_at?: components["schemas"]["Timestamp"] | null;
            /** @description The start of the period. It is not before the start of the license or of the retained history. */
            from: components["schemas"]["Timestamp"];
            kept_from?: components["schemas"]["Timestamp"] | null;
            license: components["schemas"]["LicenseId"];
            /**
             * Format: int64
             * @description Refused acquires in the hours of the period that were only counted, because the license had used its budget of
             *     recorded refusals. The other members do not include them.
             */
            refusals_counted: number;
            /** @description The end of the period, exclusive. */
            to: components["schemas"]["Timestamp"];
        };
        /** @description A request for a seat. */
        AcquireRequest: {
            client?: components["schemas"]["ClientBody"] | null;
            /** @description The machine's fingerprint. */
            hardware_id: components["schemas"]["HardwareId"];
            jwt_token?: components["schemas"]["UserToken"] | null;
            /** @description The license key. */
            license_key: components["schemas"]["LicenseKey"];
            replaces?: components["schemas"]["SessionSecret"] | null;
            request_id?: components["schemas"]["RequestName"] | null;
            use?: components["schemas"]["Counts"] | null;
        };
        /** @description A session, or a permit for a client that takes permits. */
        Acquired: components["schemas"]["Seat"] | components["schemas"]["Permit"];
        /** @description The request of a machine without a network. */
        ActivateRequest: {
            /** @description The text that the machine printed, `borrow_…`. */
            request: components["schemas"]["LoanText"];
        };
        /** @description An activation with its permit. */
        Activated: components["schemas"]["ActivatedMachine"] & {
            /** @description The content of the permit's file for the machine. */
            file: string;
        };
        /** @description A machine that holds a seat. */
        ActivatedMachine: components["schemas"]["Machine"] & {
            /** @description The application that it reported. */
            app?: string | null;
            /** @description Whether its permit was carried to it as a file. */
            by_file: boolean;
            /** @description Whether it is among the newest that exceed the license's seats. */
            is_beyond_seats: boolean;
            permit_until?: components["schemas"]["Timestamp"] | null;
            trial_ends_at?: components["schemas"]["Timestamp"] | null;
            /** @description The application's version. */
            version?: string | null;
        };
        /** @description One day of a license's activations. */
        ActivationDay: {
            /**
             * Format: int32
             * @description Computers that were activated, or started a trial.
             */
            activated: number;
            /** Format: date */
            day: string;
            /**
             * Format: int32
             * @description Activations that ended.
             */
            deactivated: number;
            /**
             * Format: int32
             * @description Activations at the end of the day.
             */
            in_use: number;
        };
        /**
         * @description The id of an activation.
         * @example act_00000000000004d2
         */
        ActivationId: string;
        /** @description The settings of a plan whose seats are activations. */
        ActivationSettings: {
            /** @description Whether containers and other clients with a chosen fingerprint can be activated. */
            allow_chosen_fingerprints: boolean;
            /**
             * Format: int64
             * @description How often an application checks while it can.
             */
            check_every_seconds: number;
            /**
             * Format: int64
             * @description An activation frees itself if its computer is silent for this long; `null` means never.
             */
            free_after_seconds?: number | null;
            /** @description Whether applications may list and replace computers; `null` means up to ten seats. */
            list_machines?: boolean | null;
            /**
             * Format: int32
             * @description How many activations a customer may end in a period; `null` means 5, or the seats if those are more.
             */
            moves?: number | null;
            /** Format: int64 */
            moves_period_seconds: number;
            /**
             * Format: int64
             * @description How long a computer runs after its last check; `null` means forever.
             */
            offline_for_seconds?: number | null;
            /**
             * Format: int64
             * @description The length of each computer's trial; `null` if the plan is no trial.
             */
            trial_seconds?: number | null;
        };
        /** @description Plain text that explains how to use a license key. `{key}` stands for the key. */
        ActivationText: string;
        /** @description The activations of a license in a period. */
        ActivationsByDay: components["schemas"]["SitePurchases"] & {
            /** @description `true` if the license is granted to a site. Days that it has not reported are left out. Missing otherwise. */
            at_site?: boolean | null;
            /** @description For a trial: the licenses that were first used in the period on a computer that had it. Missing otherwise. */
            converted?: number | null;
            /** @description The days in UTC, in order. */
            days: components["schemas"]["ActivationDay"][];
            kept_from?: components["schemas"]["Timestamp"] | null;
            license: components["schemas"]["LicenseId"];
        };
        /** @description More of a unit until a date. */
        Addition: {
            /** Format: int32 */
            count: number;
            id: string;
            until: components["schemas"]["Timestamp"];
        };
        /** @description Further seats and units of a granted license. */
        AdditionInGrant: {
            /** Format: int32 */
            seats: number;
            units: {
                [key: string]: number;
            };
            until: components["schemas"]["Timestamp"];
        };
        /** @description A subscription, and the license that it gets. */
        Adoption: {
            action: components["schemas"]["AdoptionAction"];
            /** @description Whether mails can reach the subscriber. */
            can_mail: boolean;
            customer_id?: components["schemas"]["CustomerId"] | null;
            email?: string | null;
            ended_before_at?: components["schemas"]["Timestamp"] | null;
            license_ends_at?: components["schemas"]["Timestamp"] | null;
            license_id?: components["schemas"]["LicenseId"] | null;
            /** @description The name at Stripe. */
            name: string;
            /** @description Whether nobody can open the license in the portal yet. Invite `email` as the customer's `member-admin`. */
            needs_admin: boolean;
            /** @description Why it is skipped. */
            reason?: string | null;
            /** Format: int32 */
            seats: number;
            /** @description Its id at Stripe. */
            subscription: string;
        };
        /**
         * @description What adopting does to a subscription.
         * @enum {string}
         */
        AdoptionAction: "new_license" | "keep_key" | "already_licensed" | "skip";
        /** @description Whose subscriptions to adopt. */
        AdoptionRequest: {
            /** @description Without it, the call is a preview and changes nothing. */
            apply?: boolean;
            cursor?: components["schemas"]["Handle"] | null;
            /** @description The id of the plan that it buys, or PRODUCT:PLAN. */
            plan: components["schemas"]["Handle"];
            /** @description The id of a price at Stripe. It may be archived, and is not put on sale. */
            price: components["schemas"]["Handle"];
        };
        ApiTokenId: string;
        /** @description A permit or a certificate, as a compact JWS. */
        Artefact: string;
        /** @description Who asks. `user` is proven; the others are what the client claims. */
        Asker: {
            hostname?: string | null;
            project?: string | null;
            system_user?: string | null;
            user?: string | null;
        };
        /** @description A person with an assigned seat. */
        Assignee: {
            id: components["schemas"]["PersonId"];
            name: string;
        };
        /** @description An assigned seat. */
        Assignment: {
            /** @description When it was assigned. */
            assigned_at: components["schemas"]["Timestamp"];
            /** @description The id of the person or API token that assigned it. */
            assigned_by: string;
            /** @description The name of that person or token, if the caller may see it. */
            assigned_by_name?: string | null;
            /**
             * @description The e-mail address that the seat is assigned to. Users can take the seat if their token contains this address as
             *     verified.
             */
            email: string;
            /** @description The `holder` of sessions that use this seat. */
            holder: components["schemas"]["HolderKey"];
            person?: components["schemas"]["Assignee"] | null;
            /**
             * Format: int32
             * @description The number of live sessions that use this seat. They end when the seat is unassigned.
             */
            sessions: number;
        };
        /** @description The user whose seat is unassigned. */
        AssignmentRequest: {
            /** @description The e-mail address. Case is ignored. */
            email: components["schemas"]["Email"];
        };
        /**
         * @description The sort fields for assigned seats.
         * @enum {string}
         */
        AssignmentSort: "email";
        /** @description The audience (`aud`) that a user's token must have. */
        Audience: string;
        /** @description A signed checkpoint of the audit log. It is also the first line of an export. */
        AuditCheckpoint: {
            /** @description The cluster's certificates, starting with the one that the root key signed. */
            chain: string[];
            /** @description The version of the format: `usher-audit-1`. */
            format: string;
            /** @description The signed size, root and time: a compact JWS. */
            signed: string;
            /**
             * Format: int64
             * @description The number of records.
             */
            size: number;
        };
        /** @description A page of an export. */
        AuditExportPage: {
            /** @description At most 1,000 records and their signature, as JSON Lines. Append them to the file unchanged. */
            lines: string;
            /**
             * Format: int64
             * @description The value of `start` for the next page; `null` on the last page.
             */
            next?: number | null;
        };
        /** @description Records of the audit log. */
        AuditPage: {
            /**
             * @description The hashes of deleted records between and before the items, to verify the tree offline. Only present if all
             *     records are listed, the oldest first.
             */
            hashes: components["schemas"]["Subtree"][];
            /** @description The records, in order. */
            items: components["schemas"]["Record"][];
            kept_from?: components["schemas"]["Timestamp"] | null;
            /**
             * Format: int64
             * @description The value of `after` for the next page, if the oldest records come first; `null` at the end.
             */
            next_after?: number | null;
            /**
             * Format: int64
             * @description The value of `before` for the next page, if the newest records come first; `null` at the beginning.
             */
            next_before?: number | null;
            /** @description The root of the RFC 6962 tree, in hexadecimal. */
            root: string;
            /**
             * Format: int64
             * @description The number of records, including deleted ones.
             */
            size: number;
        };
        /** @description A request on a license with units, rules or a queue. A member is missing if it is empty. */
        AuditShare: {
            /** @description The first group of the license's rules that it belonged to. */
            group?: string | null;
            /** @description The project that the client reported. */
            project?: string | null;
            /** @description The system user that the client reported. */
            system_user?: string | null;
            /** @description Its cost by unit. */
            units?: {
                [key: string]: number;
            };
            /** @description The units and counted features that it named. */
            use?: {
                [key: string]: number;
            };
            /** @description The user of its token. */
            user?: string | null;
            /**
             * Format: int64
             * @description How long it was in the queue.
             */
            waited_seconds?: number | null;
        };
        /** @description The state of the audit log. */
        AuditTree: {
            root: string;
            /** Format: int64 */
            size: number;
        };
        /** @description The progress of a backup. */
        BackupProgress: {
            /**
             * Format: int64
             * @description How much of the step is done, from 0 to 100.
             */
            percent: number;
            step: components["schemas"]["BackupStep"];
        };
        /** @description A request for a backup that a node has accepted. */
        BackupRequest: {
            /**
             * Format: int64
             * @description The node that makes the backup.
             */
            node: number;
            /**
             * Format: int64
             * @description The backup has succeeded or failed when the node's `requests_done` has reached this number.
             */
            request: number;
        };
        /**
         * @description A step of a backup.
         * @enum {string}
         */
        BackupStep: "writing" | "reading_back";
        /** @description A backup that was read back after writing. */
        BackupView: {
            /**
             * Format: int64
             * @description The time since then.
             */
            age_seconds: number;
            /** @description The cluster clock at the last change that it contains. */
            at: components["schemas"]["Timestamp"];
            /** Format: int64 */
            bytes: number;
            /** @description Its URL, or its path on the node. */
            location: string;
        };
        /** @description The backups of the cluster. Available without a quorum. */
        BackupsView: {
            last_good?: components["schemas"]["BackupView"] | null;
            /** @description Every node that was not removed. */
            nodes: components["schemas"]["NodeBackups"][];
            /** @description Whether the responding node writes them to a local disk, so that they are lost with its machine. */
            on_same_machine: boolean;
            /** @description What is wrong, and what to do about it. */
            warnings: string[];
        };
        /** @description One result per id, in the same order. */
        BatchAnswer: {
            results: components["schemas"]["Beat"][];
        };
        /** @description A batch of heartbeats. */
        BatchRequest: {
            /** @description Up to 10,000 values of `session_id` from acquire. */
            session_ids: components["schemas"]["SessionSecret"][];
            /** @description Whether to return a new token for each renewed session. */
            tokens?: boolean;
        };
        /** @description The result for one session. */
        Beat: {
            code?: components["schemas"]["Code"] | null;
            expires_at?: components["schemas"]["Timestamp"] | null;
            /** @description Whether the session was renewed, and the token signed if one was requested. */
            ok: boolean;
            session?: components["schemas"]["SessionName"] | null;
            /** @description A new token, if requested. */
            signed_token?: string | null;
        };
        /** @description A visit to Stripe's customer portal. */
        BillingPortal: {
            /** @description Open it within five minutes. It needs no sign-in, so do not store or share it. */
            url: string;
        };
        /** @description Whose portal to open. */
        BillingPortalRequest: {
            customer_id?: components["schemas"]["CustomerId"] | null;
            license_id?: components["schemas"]["LicenseId"] | null;
        };
        /** @description The settings of billing and the state of its worker. Secrets are never returned. */
        BillingSettings: {
            /** @description The last characters of the API key. */
            api_key_hint?: string | null;
            /** @description The version of Stripe's API that usher calls. */
            api_version: string;
            automatic_tax: boolean;
            compared_at?: components["schemas"]["Timestamp"] | null;
            /** @description Whether a comparison is running. */
            comparing: boolean;
            /** @description Whether this cluster has an API key. A copy of a cluster has none. */
            connected: boolean;
            events_read_at?: components["schemas"]["Timestamp"] | null;
            /** Format: int32 */
            grace_days: number;
            /** @description The error of a job that is waiting for a retry. */
            last_error?: string | null;
            last_refusal?: components["schemas"]["StripeRefusal"] | null;
            managed_payments: boolean;
            /** @description `test` or `live`. */
            mode?: string | null;
            on_dispute: components["schemas"]["OnDispute"];
            on_refund: components["schemas"]["OnRefund"];
            /** @description The number of queued jobs. */
            pending: number;
            promotion_codes: boolean;
            require_address: boolean;
            require_terms: boolean;
            return_url?: string | null;
            /** @description The events to select for it. */
            webhook_events: string[];
            /** @description The last characters of each webhook secret. */
            webhook_secret_hints: string[];
            /** @description The address for the webhook endpoint at Stripe. */
            webhook_url: string;
        };
        /** @description Changes to the billing settings. Members that are left out stay unchanged. */
        BillingSettingsChange: {
            /** @description A restricted or secret key of the Stripe account. */
            api_key?: components["schemas"]["ClientSecret"];
            /** @description Whether Stripe Tax calculates taxes for new subscriptions. */
            automatic_tax?: boolean;
            /**
             * Format: int32
             * @description How long a license works after the paid period, while a payment is still expected.
             */
            grace_days?: number;
            /** @description Whether Stripe is the merchant of record for new subscriptions from its payment page (Managed Payments). */
            managed_payments?: boolean;
            on_dispute?: components["schemas"]["OnDispute"];
            on_refund?: components["schemas"]["OnRefund"];
            /** @description Whether buyers can enter promotion codes. */
            promotion_codes?: boolean;
            /** @description Whether buyers must give a billing address, and are asked for a VAT or other tax id. */
            require_address?: boolean;
            /** @description Whether buyers must accept your terms. */
            require_terms?: boolean;
            /** @description The address at which buyers reach usher. With `null`, it is the one in the links of mails. */
            return_url?: string | null;
            /** @description The signing secrets of up to 5 webhook endpoints. Replaces all. */
            webhook_secrets?: components["schemas"]["ClientSecret"][];
        };
        /**
         * @description What a subscription means for the end of its license.
         * @enum {string}
         */
        BillingState: "renews" | "invoice_open" | "payment_failed" | "canceling" | "ended" | "other";
        /** @description The subscription that a license follows. */
        BillingSummary: {
            renews_at?: components["schemas"]["Timestamp"] | null;
            state: components["schemas"]["BillingState"];
        };
        /** @description What to fetch from Stripe. */
        BillingSync: {
            /** @description Also compare all subscriptions. */
            full?: boolean;
        };
        /** @description A request to borrow a seat. */
        BorrowRequest: {
            email?: components["schemas"]["Email"] | null;
            project?: components["schemas"]["RuleValue"] | null;
            /** @description The machine's request, `borrow_…`, as `python -m usher_client borrow request` prints it. */
            request: components["schemas"]["LoanText"];
            system_user?: components["schemas"]["RuleValue"] | null;
            /** @description When the loan ends: within the license's `borrow_days`, and not after its end. */
            until: components["schemas"]["Timestamp"];
            use?: components["schemas"]["Counts"] | null;
        };
        /** @description A borrowed seat with its token. */
        Borrowed: components["schemas"]["Loan"] & {
            /** @description The content of the token file for the machine. */
            file: string;
        };
        /** @description The vendor's branding in the shop, on the sign-in page, in the customer portal and in mails. */
        Branding: {
            /** @description The colour of buttons and highlights, such as `#0b7a5e`. */
            colour?: string | null;
            /** @description The path of the logo on this server. */
            logo_url?: string | null;
            /** @description The vendor's display name. */
            name?: string | null;
            /** @description The vendor's privacy policy. */
            privacy_url?: string | null;
            /** @description The support contact: an e-mail address or an `https://` URL. */
            support?: string | null;
            /** @description The vendor's terms of service. */
            terms_url?: string | null;
            /**
             * Format: int32
             * @description Increases with every change, except of the logo; 0 if the branding was never set.
             */
            version: number;
            /** @description The vendor's website. */
            website_url?: string | null;
        };
        /**
         * @description What a purchase is for: a license, or more seats, further updates or another plan for one that has no subscription.
         * @enum {string}
         */
        Buys: "license" | "seats" | "updates" | "upgrade";
        /** @description Whether a node can be stopped now. */
        CanStop: {
            can_stop: boolean;
            /** @description The answer as a sentence. */
            reason: string;
        };
        /**
         * @description Why a public certificate is not issued.
         * @enum {string}
         */
        CertificateCause: "dns" | "other_server" | "closed_port" | "rate_limit" | "authority" | "listener" | "not_ordered" | "clock" | "refused";
        /** @description Certificates in PEM format. */
        CertificatesPem: string;
        /** @description A PKCE code challenge: the SHA-256 hash of the verifier in base64url (RFC 7636). */
        Challenge: string;
        /** @description A field that was changed. */
        Change: {
            /** @description The value that was set. */
            after: unknown;
            /** @description The value before it. Missing if it is not known. */
            before?: unknown;
            /** @description Its name in the resource; `key_hint` for a new license key, `extra_seats` for `seats.extra`. */
            field: string;
        };
        /** @description What a change would take away. No session is ended, and no assignment is deleted. */
        ChangeLosses: {
            /**
             * Format: int32
             * @description How many more named seats are assigned than the license would have.
             */
            assigned_over: number;
            /** @description The entitlements that the new plan lacks or reduces. */
            entitlements: string[];
            /** @description Up to 50 users or machines that would compete for the remaining seats. */
            holders: string[];
            /**
             * Format: int32
             * @description The seats that the license would have.
             */
            seats: number;
            /** Format: int32 */
            seats_in_use: number;
            /**
             * Format: int32
             * @description How many more seats are in use than the license would have. None is granted until enough were released.
             */
            seats_over: number;
            /** @description Sentences for the buyer: the seats and up to 20 units that a plan reduces, and what applications need from then on. */
            warnings: string[];
        };
        /** @description The price of a change, as Stripe calculates it. Amounts are in the currency's smallest unit. */
        ChangePreview: {
            /**
             * Format: int64
             * @description What is charged now.
             */
            amount_due: number;
            currency: string;
            lines: components["schemas"]["InvoiceLine"][];
            losses: components["schemas"]["ChangeLosses"];
            plan_id: components["schemas"]["PlanId"];
            price: components["schemas"]["Price"];
            /**
             * Format: int64
             * @description Send this with the change, within an hour, to get this price.
             */
            proration_date: number;
            /**
             * Format: int64
             * @description The list price of each following period.
             */
            recurring_amount: number;
            /** Format: int32 */
            seats: number;
            /**
             * Format: int64
             * @description The invoice's total. A negative one is a credit for later invoices.
             */
            total: number;
        };
        /** @description A change to be priced. Members that are left out stay unchanged. */
        ChangePreviewRequest: {
            price?: components["schemas"]["Handle"] | null;
            /** Format: int32 */
            seats?: number | null;
        };
        /** @description A changed person. */
        ChangedPerson: components["schemas"]["Person"] & {
            /**
             * @description A new link for choosing a password, after a reset of the access or if a new address ended an open link. Send it only
             *     to this person. It cannot be shown again, except when this same call is repeated.
             */
            link?: string | null;
            /** @description Whether the new link is also sent to the person by mail. */
            mailed?: boolean | null;
        };
        /** @description The use of a license by project, group or user. */
        Chargeback: components["schemas"]["AboutFigure"] & {
            by: components["schemas"]["ChargebackBy"];
            /** @description The counted features that were named in the period. Their cost is a part of the units' hours. */
            features: string[];
            items: components["schemas"]["ChargebackRow"][];
            /** @description The units that were used in the period. */
            units: string[];
        };
        /**
         * @description What sessions are grouped by.
         * @enum {string}
         */
        ChargebackBy: "project" | "group" | "user";
        /** @description The use of one project, group or user. The rows add up to the use of the license. */
        ChargebackRow: {
            /** @description For `seats` and for each unit: the part of the hours between the last heartbeat of such a session and its expiry. */
            expired_hours: {
                [key: string]: number;
            };
            /**
             * Format: int64
             * @description The sessions that expired, such as those of killed jobs.
             */
            expired_sessions: number;
            /** @description The same for each counted feature that it named. */
            feature_hours: {
                [key: string]: number;
            };
            /** @description `null` for the sessions without one; `unknown` in a table. */
            name?: string | null;
            /**
             * Format: double
             * @description Its seats multiplied by their hours in the period.
             */
            seat_hours: number;
            /**
             * Format: int64
             * @description The sessions that ran at any time of the period.
             */
            sessions: number;
            /** @description The same for each unit that it used. */
            unit_hours: {
                [key: string]: number;
            };
        };
        /** @description Information from the client. It is not verified. */
        Client: {
            app?: string | null;
            hostname?: string | null;
            instance?: string | null;
            os?: string | null;
            sdk?: string | null;
            version?: string | null;
        };
        /**
         * @description Information about the client, shown to operators. It is not verified. With some plans, `instance` also distinguishes
         *     holders.
         */
        ClientBody: {
            app?: components["schemas"]["ClientText"] | null;
            hostname?: components["schemas"]["ClientText"] | null;
            instance?: components["schemas"]["Instance"] | null;
            os?: components["schemas"]["ClientText"] | null;
            sdk?: components["schemas"]["ClientText"] | null;
            version?: components["schemas"]["ClientText"] | null;
        };
        /** @description This server's client ID at an identity provider. */
        ClientId: string;
        /**
         * Format: password
         * @description This server's secret at another service.
         */
        ClientSecret: string;
        /** @description Information about the client, for display. Only the first 128 characters are stored. An empty string means none. */
        ClientText: string;
        ClusterId: string;
        /** @description The cluster as seen by the responding node. Available without a quorum. */
        ClusterView: {
            /**
             * Format: int64
             * @description The index of the last entry that it has applied.
             */
            applied: number;
            /** @description The cluster clock. */
            at: components["schemas"]["Timestamp"];
            /** @description The number of audit records, and the root of their hash tree in hexadecimal. */
            audit: components["schemas"]["AuditTree"];
            /**
             * @description The earliest end of the issuer certificates of the nodes that answer. Without a valid one, a node hands out and
             *     renews no seats. The start of 1970 if a node has none yet.
             */
            certified_until: components["schemas"]["Timestamp"];
            /** @description What to do if the cluster clock and the system clocks differ too much; `null` if they do not. */
            clock_notice?: string | null;
            /**
             * Format: int32
             * @description The cluster version: it selects the commands and rules in use.
             */
            cluster_version: number;
            /** @description What ends unless a person renews it, the earliest first. The warnings are also in `notices`. */
            ends: components["schemas"]["ComingEnd"][];
            /**
             * Format: int32
             * @description How often the cluster was restored or recovered.
             */
            epoch: number;
            /** @description The host names that nodes had before. The certificates that the cluster signs for its API are valid for them too. */
            former_names: string[];
            id: components["schemas"]["ClusterId"];
            /** @description Why applications may get no token that they accept, even with a majority; `null` if nothing is wrong. */
            impairment?: string | null;
            /**
             * Format: int64
             * @description The number of entries that are not applied yet.
             */
            lag: number;
            /**
             * Format: int64
             * @description The index of the last log entry on the responding node.
             */
            last_log: number;
            /**
             * Format: int64
             * @description The current leader, as seen by the responding node.
             */
            leader?: number | null;
            /**
             * Format: int64
             * @description The responding node.
             */
            node: number;
            /** @description Every node that was not removed. */
            nodes: components["schemas"]["NodeView"][];
            /** @description What else needs an operator's attention, such as a node that runs twice. Each says what to do. */
            notices: string[];
            /** @description Further names that have a certificate. The responding node does not serve them. */
            other_public_names: string[];
            /** @description The root keys and recovery keys that a command has left on a node, each as `NODE:PATH`. Store them elsewhere. */
            private_keys: string[];
            /** @description The certificates for the `acme.names` of the responding node. */
            public_certificates: components["schemas"]["PublicCertificate"][];
            single_server?: components["schemas"]["SingleServer"] | null;
            /** @description Whether the cluster runs under a vendor's grant, with which its certificate is renewed. */
            site: boolean;
            /**
             * Format: int64
             * @description The index of the last entry that its snapshot contains.
             */
            snapshot: number;
            system_time?: components["schemas"]["Timestamp"] | null;
            /** Format: int64 */
            term: number;
            /**
             * @description How many more nodes can fail before the cluster loses its quorum, as seen by the leader. `null` if the leader
             *     does not respond.
             */
            tolerance?: number | null;
            /** @description The usher version of the responding node. */
            version: string;
            /** @description The number of voters. */
            voters: number;
            /** @description Commands and heartbeats that are queued on it. */
            waiting: components["schemas"]["Waiting"];
        };
        /**
         * @description The error code. Codes are permanent: match on them, never on texts.
         *
         *     - `INVALID_REQUEST` (400): The request is invalid; `errors` lists the invalid fields. Correct them and send the request again.
         *     - `UNAUTHENTICATED` (401): The call needs an API token in `Authorization: Bearer usher_…` or a login. It is missing or invalid.
         *     - `SIGN_IN_REFUSED` (401): The e-mail address, password or code is wrong, or the account is not allowed to sign in. All cases get the same response.
         *     - `TOTP_REQUIRED` (401): The password is correct, and the account has a second factor. Sign in again with its code.
         *     - `TOKEN_INVALID` (401): Another token, such as a join token or a user's `jwt_token`, is invalid. `detail` explains why.
         *     - `USER_REQUIRED` (401): The license counts seats by user, so the request needs a `jwt_token`.
         *     - `FORBIDDEN` (403): The API token or login is valid, but its scope or role does not permit the call, or the call came from another site's page.
         *     - `LICENSE_NOT_FOUND` (404): No license has this key or id.
         *     - `SESSION_NOT_FOUND` (404): No session has this id, or it ended long ago. Acquire a new seat.
         *     - `NOT_FOUND` (404): No resource has this id or code.
         *     - `SEAT_LIMIT_REACHED` (409): Every seat is in use. Wait for `retry_after`, close or deactivate the application on another device, or buy more seats.
         *     - `GHOST_LIMIT_REACHED` (409): Seats are free, but too many disconnected clients may still be running in their offline grace.
         *     - `HOLDER_LIMIT_REACHED` (409): The holder has reached the plan's limit of sessions.
         *     - `UNIT_LIMIT_REACHED` (409): Not enough of `unit` is free. Try again later, wait in the queue, or use fewer.
         *     - `RULE_LIMIT_REACHED` (409): The maximum in `rule` of the license's rules is reached. Try again later, or ask the license administrator.
         *     - `QUEUE_FULL` (409): The request would wait, but its holder or its license has the maximum number of tickets. Try again later.
         *     - `DENIED_BY_RULE` (403): The `rule` of the license's rules denies the request. Ask the license administrator.
         *     - `USE_TOO_LARGE` (403): The request does not fit even if nobody else uses the license. Use at most `limit` of `unit`.
         *     - `USE_REQUIRED` (403): The plan has units and no default use, so the request needs `use`.
         *     - `SEAT_NOT_ASSIGNED` (403): The license's seats are assigned by name, and this user has none. Ask the license administrator to assign one.
         *     - `SEATS_ALL_ASSIGNED` (409): All seats of the license are assigned. Unassign one first, or add seats to the license.
         *     - `LICENSE_EXPIRED` (403): The license has expired. Renew it, at `renewal_url` if present.
         *     - `LICENSE_NOT_STARTED` (403): The license has not started yet.
         *     - `LICENSE_SUSPENDED` (403): The license is suspended. Ask the vendor.
         *     - `LICENSE_REVOKED` (403): The license was permanently revoked. Ask the vendor.
         *     - `UPDATES_ENDED` (403): The application's build was released after the license's updates ended. Use an earlier build, or renew updates.
         *     - `WRONG_PRODUCT` (403): The key is for another product than the one in `Usher-Product`. Nothing was counted.
         *     - `FINGERPRINT_NOT_ALLOWED` (403): The plan serves only machines whose hardware is measured, and the client chose its fingerprint.
         *     - `MOVES_USED_UP` (409): The customer has ended as many activations as the plan allows. Wait for `retry_after`, or ask the vendor.
         *     - `ACTIVATION_ENDED` (410): The activation of this permit has ended. Acquire again with the license key.
         *     - `SESSION_EXPIRED` (410): The session received no heartbeat in time, and its seat was freed. Acquire a new seat.
         *     - `SESSION_REVOKED` (410): An operator ended the session, or its license ended. Stop, and acquire again only if the user asks for it.
         *     - `SESSION_RELEASED` (410): The client released the session. Acquire a new seat with a new `request_id`.
         *     - `INVITATION_INVALID` (410): The link for choosing a password is unknown, already used, or expired. All cases get the same response.
         *     - `CONFLICT` (409): The resource's state or version does not allow the change. Read it again before you retry.
         *     - `ALREADY_EXISTS` (409): Another resource already has this value, which must be unique.
         *     - `REQUEST_ID_REUSED` (409): The request id or idempotency key was already used for a different request. Use a new one.
         *     - `REQUEST_TOO_LATE` (409): The request took more than five minutes to arrive and was not executed. Send it again with a new request id.
         *     - `RATE_LIMITED` (429): Too many failed lookups or sign-ins from this address or for this account, or too many sessions, changes or streams of one license or customer. Nothing was changed. Wait for `retry_after`.
         *     - `NO_LEADER` (503): The cluster currently has no leader. Nothing was changed. Retry, on this or another node.
         *     - `OVERLOADED` (503): This node is overloaded or shutting down. Nothing was changed. Retry, on this or another node.
         *     - `MEMORY_FULL` (503): A node's memory is nearly full, so the cluster stores nothing new. Heartbeats and releases work. Continue in offline grace and retry; the operator must give the nodes more memory.
         *     - `NODE_SEALED` (503): This node cannot decrypt its keys yet, and answers no call. Nothing was changed. Retry on another node.
         *     - `PROVIDER_UNAVAILABLE` (503): The identity provider does not respond, and its keys are needed to verify the user's token. Retry later.
         *     - `STRIPE_UNAVAILABLE` (503): Stripe does not respond. Retry with the same `Idempotency-Key`.
         *     - `STRIPE_REFUSED` (409): Stripe refused the call, for example because a card was declined. `detail` has its explanation.
         *     - `CERTIFICATE_EXPIRED` (503): The server's certificate has expired, so it cannot sign tokens. The operator must install a new one.
         *     - `RECENTLY_RESTORED` (503): The license would be refused, but the cluster was restored or recovered less than a day ago and may lack recent changes. Continue in offline grace and retry.
         *     - `NO_LICENSES_YET` (503): The key is unknown, but the cluster has no license at all, so it may have lost its data. Continue in offline grace and retry.
         *     - `OUTCOME_UNKNOWN` (504): It is unknown whether the request was executed. Repeat it with the same `request_id`: this is safe.
         *     - `INTERNAL` (500): An unexpected error occurred in the server. Report it with the `request_id`.
         * @enum {string}
         */
        Code: "INVALID_REQUEST" | "UNAUTHENTICATED" | "SIGN_IN_REFUSED" | "TOTP_REQUIRED" | "TOKEN_INVALID" | "USER_REQUIRED" | "FORBIDDEN" | "LICENSE_NOT_FOUND" | "SESSION_NOT_FOUND" | "NOT_FOUND" | "SEAT_LIMIT_REACHED" | "GHOST_LIMIT_REACHED" | "HOLDER_LIMIT_REACHED" | "UNIT_LIMIT_REACHED" | "RULE_LIMIT_REACHED" | "QUEUE_FULL" | "DENIED_BY_RULE" | "USE_TOO_LARGE" | "USE_REQUIRED" | "SEAT_NOT_ASSIGNED" | "SEATS_ALL_ASSIGNED" | "LICENSE_EXPIRED" | "LICENSE_NOT_STARTED" | "LICENSE_SUSPENDED" | "LICENSE_REVOKED" | "UPDATES_ENDED" | "WRONG_PRODUCT" | "FINGERPRINT_NOT_ALLOWED" | "MOVES_USED_UP" | "ACTIVATION_ENDED" | "SESSION_EXPIRED" | "SESSION_REVOKED" | "SESSION_RELEASED" | "INVITATION_INVALID" | "CONFLICT" | "ALREADY_EXISTS" | "REQUEST_ID_REUSED" | "REQUEST_TOO_LATE" | "RATE_LIMITED" | "NO_LEADER" | "OVERLOADED" | "MEMORY_FULL" | "NODE_SEALED" | "PROVIDER_UNAVAILABLE" | "STRIPE_UNAVAILABLE" | "STRIPE_REFUSED" | "CERTIFICATE_EXPIRED" | "RECENTLY_RESTORED" | "NO_LICENSES_YET" | "OUTCOME_UNKNOWN" | "INTERNAL";
        /** @description A colour in hexadecimal, such as `#0b7a5e`. */
        Colour: string;
        /** @description Something that ends unless it is renewed. */
        ComingEnd: {
            at: components["schemas"]["Timestamp"];
            kind: components["schemas"]["ComingEndKind"];
            /** @description The nodes that have this certificate. */
            nodes: number[];
            /** @description What to do, from 30 days before the end; for a TLS certificate, from 21 days. */
            warning?: string | null;
        };
        /**
         * @description What ends: the cluster's certificate, an own TLS certificate, the next license of a grant, or an API token in use.
         * @enum {string}
         */
        ComingEndKind: "certificate" | "api_certificate" | "grant" | "api_token";
        /** @description How often a cause occurred. */
        CommonRefusal: {
            /** Format: int64 */
            attempts: number;
            /** @description As in the list of refusals. */
            title: string;
        };
        /** @description The current time, from a reliable source. */
        Confirmation: {
            /** @description The current time, or today's date. It may differ from the system clocks of the nodes by up to two days. */
            time: components["schemas"]["Timestamp"];
        };
        /** @description How much of something a license has, and how much of it is taken. */
        Count: {
            /**
             * Format: int32
             * @description `null` means unlimited.
             */
            limit?: number | null;
            /** @description All of this for people, such as `56 of 64 cores`. */
            text: string;
            /** @description `seats`, `named seats`, `computers`, `running trials`, or the name of a unit. */
            unit: string;
            /**
             * Format: int32
             * @description What is in use, assigned, activated or running.
             */
            used: number;
        };
        /** @description A counted feature: a name for so many of a unit. */
        CountedFeature: {
            /**
             * Format: int32
             * @description How much of the unit one use costs.
             */
            cost: number;
            unit: string;
        };
        /**
         * @description How the sessions of one holder combine: `sum` adds them up, and with `largest` only the largest use counts.
         * @enum {string}
         */
        Counting: "sum" | "largest";
        /**
         * @description Counts by the name of a unit or a counted feature. A request names at most 16, each with a count from 1 to 1,000,000,000.
         * @example {
         *       "cores": 16
         *     }
         */
        Counts: {
            [key: string]: number;
        };
        /** @description For which share of the time how many seats were in use. */
        Curve: components["schemas"]["AboutFigure"] & {
            /**
             * Format: int32
             * @description The capacity at the end of the period.
             */
            capacity: number;
            /**
             * @description The points. Between two points, the curve has the value of the one with more seats. Empty if the period has no
             *     history.
             */
            items: components["schemas"]["CurvePoint"][];
        };
        /** @description One point of the duration curve. */
        CurvePoint: {
            /**
             * Format: int64
             * @description … that is, for this many milliseconds.
             */
            milliseconds: number;
            /**
             * Format: int32
             * @description At least this many seats …
             */
            seats: number;
            /**
             * Format: double
             * @description … were in use for this share of the time, from 0 to 1 …
             */
            share: number;
        };
        /** @description A customer: the organisation or person that holds licenses. */
        Customer: {
            created_at: components["schemas"]["Timestamp"];
            /** @description The contact address. */
            email?: string | null;
            /** @description Totals over all its licenses. */
            holding: components["schemas"]["Holding"];
            id: components["schemas"]["CustomerId"];
            /** @description The display name. */
            name: string;
            /** @description The vendor's own identifier, such as a CRM id. Unique if present. */
            reference?: string | null;
            /**
             * Format: int32
             * @description Starts at 1 and increases with every change. Also sent as `ETag`.
             */
            version: number;
        };
        /** @description Changes to a customer. Missing members are not changed. */
        CustomerChange: {
            email?: components["schemas"]["Email"] | null;
            /**
             * Format: int32
             * @description The expected version. If the current version differs, the change fails with a conflict. Same as `If-Match`.
             */
            if_version?: number | null;
            name?: components["schemas"]["Name"] | null;
            reference?: components["schemas"]["Reference"] | null;
        };
        CustomerId: string;
        /**
         * @description The sort fields for customers.
         * @enum {string}
         */
        CustomerSort: "name" | "created" | "licenses" | "in_use";
        /** @description The machine to deactivate: by its id, or by its return code. */
        DeactivateRequest: {
            activation?: components["schemas"]["ActivationId"] | null;
            return_code?: components["schemas"]["LoanText"] | null;
        };
        /** @description The result of a deactivation. */
        Deactivated: {
            /** @description Whether this call ended the activation; `false` if it had ended before. */
            deactivated: boolean;
        };
        /**
         * @description The state of a delivery.
         * @enum {string}
         */
        DeliveryState: "pending" | "delivered" | "failed";
        /**
         * @description Why an endpoint is not called.
         * @enum {string}
         */
        DisabledReason: "manual" | "gone" | "failing" | "copy";
        /**
         * @description Why a request needs the vendor's decision.
         * @enum {string}
         */
        Divergence: "restored" | "copied" | "unknown";
        DocumentId: string;
        /** @description An e-mail address. */
        Email: string;
        /**
         * @description Why an activation has ended.
         * @enum {string}
         */
        EndReason: "deactivated" | "hardware_changed" | "freed" | "floating";
        /** @description Licenses with an end that is near. */
        Ending: {
            /**
             * Format: int64
             * @description Within 30 days.
             */
            days_30: number;
            /**
             * Format: int64
             * @description Within 60 days.
             */
            days_60: number;
            /**
             * Format: int64
             * @description Within 90 days.
             */
            days_90: number;
            /** @description Those with the first ends. */
            next: components["schemas"]["License"][];
        };
        /** @description The certificate under which permits can be endless. */
        EndlessCertificate: {
            /** @description Whether the cluster can sign under it. If not, permits end with the cluster's own certificate. */
            is_usable: boolean;
            issued_at?: components["schemas"]["Timestamp"] | null;
            /** @description The codes of the products that it covers. Empty if none is installed. A development server covers all. */
            products: string[];
        };
        /** @description The name of an entitlement. */
        EntitlementName: string;
        /** @description The entitlements of a plan or license, by name. To disable one, leave it out. Names that start with `usher.` are reserved. */
        Entitlements: {
            [key: string]: true | number | string;
        };
        /** @description What an erasure removes. */
        ErasureReport: {
            /** @description Audit records of which only hashes remain. */
            audit_records: number;
            /** @description Activated computers. They lose their names, and keep working. */
            computers: number;
            /** @description The id of the customer or the person, if there is one. Keep it, to repeat the erasure after a restore. */
            id?: string | null;
            /** @description The customer's name, or the addresses of the person. */
            name: string;
            named_seats: number;
            /** @description What else you may have to do. */
            notes: string[];
            /** @description What must be done first. The erasure is refused until this is empty. */
            obstacles: string[];
            people: number;
            /** @description Licenses whose rules are removed, or that name the person. */
            rules: number;
            /** @description Running sessions. They lose their names, and end only if their seat is named. */
            sessions: number;
        };
        /** @description Whose data to erase. Send one of the members. */
        ErasureRequest: {
            customer?: components["schemas"]["Handle"] | null;
            person?: components["schemas"]["Handle"] | null;
        };
        /**
         * @description Types of events.
         * @enum {string}
         */
        EventKind: "granted" | "ended" | "changed" | "refused" | "identified" | "dropped" | "linked" | "activated" | "deactivated" | "charged" | "left_queue";
        /** @description The refusal to explain. */
        ExplainRequest: {
            /** @description The complete link, or the part after its `#`. */
            link: components["schemas"]["RefusalLinkText"];
        };
        /** @description Why an acquire was refused. */
        Explanation: components["schemas"]["RefusalLack"] & {
            /** @description The time of the refusal. */
            at: components["schemas"]["Timestamp"];
            /** @description What the license counts of its seats now. */
            count: components["schemas"]["Count"];
            free_by?: components["schemas"]["Timestamp"] | null;
            /**
             * Format: int32
             * @description How much of it was in use. If no seat was assigned to the user: the number of assigned seats.
             */
            in_use: number;
            /** @description The kind of its license's seats. */
            kind: components["schemas"]["LicenseKind"];
            /** @description The license, whose page in the portal shows its team who holds the seats. */
            license: components["schemas"]["LicenseId"];
            /**
             * Format: int32
             * @description The limit that was reached. If no seat was assigned to the user: the number of seats.
             */
            limit: number;
            /** @description What to do next. */
            next: string[];
            /** @description The license's seats now. */
            now: components["schemas"]["SeatsNow"];
            oldest_since?: components["schemas"]["Timestamp"] | null;
            /** @description The plan's name. */
            plan: string;
            /** @description The product's name. */
            product: string;
            reason: components["schemas"]["RefusalReason"];
            refusal?: components["schemas"]["RefusalId"] | null;
            /** @description Where to renew the license or buy more seats. */
            renewal_url?: string | null;
            /** @description The cluster's clock. */
            server_time: components["schemas"]["Timestamp"];
            /** @description What happened, in words for the kind of its license. */
            title: string;
            /**
             * Format: int64
             * @description How many times this user or machine was refused around that time; `null` if this node does not have the records.
             */
            tries?: number | null;
            unit_now?: components["schemas"]["UnitNow"] | null;
        };
        /** @description A new end. Give one of the two members. */
        Extension: {
            by?: components["schemas"]["Handle"] | null;
            expires_at?: components["schemas"]["Timestamp"] | null;
        };
        /** @description Seats that a license has until a date. */
        ExtraSeats: {
            /**
             * Format: int32
             * @description Their number.
             */
            seats: number;
            /** @description When they end. */
            until: components["schemas"]["Timestamp"];
        };
        /** @description An error in one field. */
        FieldError: {
            /** @description The field, as a path such as `client.hostname` or `session_ids[3]`, or the name of a header or query parameter. */
            field: string;
            /** @description What is wrong and what is expected. */
            problem: string;
        };
        /** @description Current and past use of seats. */
        Figures: {
            /**
             * Format: int64
             * @description The number of active licenses with all floating seats, or all of a unit, in use.
             */
            full: number;
            /**
             * Format: int64
             * @description The number of ghosts: holders whose session has expired, but whose client may still be running in its offline
             *     grace.
             */
            ghosts: number;
            /**
             * Format: int64
             * @description The number of seats in use.
             */
            in_use: number;
            /**
             * Format: int64
             * @description The number of licenses with any status.
             */
            licenses: number;
            /**
             * Format: int64
             * @description The total seat limit of the active licenses.
             */
            limit: number;
            /**
             * Format: int64
             * @description The highest hourly peak of the last 30 days, calculated in the same way.
             */
            peak_30_days: number;
            /**
             * Format: int64
             * @description The highest hourly peak since midnight UTC. It is the sum of the licenses' peaks in that hour, which may have
             *     been at different moments, so the actual peak can be lower.
             */
            peak_today: number;
            /**
             * Format: int64
             * @description The number of live sessions.
             */
            sessions: number;
            /** @description What the active licenses count. */
            totals: components["schemas"]["Total"][];
            /**
             * Format: int64
             * @description The number of active licenses.
             */
            usable: number;
            /**
             * Format: int64
             * @description The number of tickets in queues.
             */
            waiting: number;
        };
        /** @description A term from first use. */
        FirstUseTerm: {
            /** Format: int64 */
            seconds: number;
            started_at?: components["schemas"]["Timestamp"] | null;
        };
        /** @description When all seats will be in use. */
        ForecastBody: components["schemas"]["AboutFigure"] & {
            /**
             * Format: int32
             * @description The capacity at the end of the period.
             */
            capacity: number;
            /**
             * Format: int64
             * @description The number of whole days in the trend.
             */
            days: number;
            /**
             * Format: int64
             * @description The number of days that a trend needs.
             */
            days_needed: number;
            /** @description The earliest day on which all seats will be in use, by the upper end; `null` if not within a year. */
            earliest?: string | null;
            /** @description The latest day, by the lower end. */
            latest?: string | null;
            /**
             * Format: double
             * @description The peak of the busiest weekday at the end of the period, according to the trend.
             */
            level?: number | null;
            /** @description The likely day. */
            likely?: string | null;
            /** @description The result in one word. */
            verdict: components["schemas"]["Verdict"];
            /**
             * Format: double
             * @description The upper end of the interval.
             */
            weekly_high?: number | null;
            /**
             * Format: double
             * @description The likely growth.
             */
            weekly_likely?: number | null;
            /**
             * Format: double
             * @description The growth of the daily peaks in seats per week: lower end of the 90 % interval.
             */
            weekly_low?: number | null;
        };
        /**
         * @description The format of a figure.
         * @enum {string}
         */
        Format: "json" | "csv";
        /** @description An activated machine with its license. */
        FoundMachine: components["schemas"]["Machine"] & {
            customer_name: string;
            license: components["schemas"]["LicenseId"];
            /** @description The plan's name. */
            plan: string;
            /** @description The product's name. */
            product: string;
        };
        /** @description A subscription or a one-time payment. */
        FoundSale: {
            customer_id: components["schemas"]["CustomerId"];
            customer_name?: string | null;
            /** @description The id of the subscription or of the payment page at Stripe. */
            id: string;
            license_id?: components["schemas"]["LicenseId"] | null;
        };
        /** @description How much is free. */
        Free: {
            /**
             * Format: int32
             * @description All that the license has now, with its additions.
             */
            amount: number;
            /**
             * Format: int32
             * @description What a request without a reservation, or one of the group, can get now; 0 while the license cannot be used or has no
             *     free seat.
             */
            free: number;
            unit: string;
        };
        /** @description What to count. */
        FreeRequest: {
            group?: components["schemas"]["RuleValue"] | null;
            /** @description The license's token, `free_…`. */
            token: components["schemas"]["Handle"];
            /** @description A unit, a counted feature, or `seats`. */
            unit: components["schemas"]["UnitName"];
        };
        /** @description A token that can only count what is free of one license. */
        FreeToken: {
            /** @description It works as long as the license's present key. */
            token: string;
        };
        /** @description The dates of a license beside its start and end. Each is missing if it does not apply. */
        FurtherDates: {
            /**
             * Format: int64
             * @description How long the license can be used after `expires_at`.
             */
            late_seconds?: number | null;
            /** @description `true` while it is used in this late period. */
            overdue?: boolean | null;
            term?: components["schemas"]["FirstUseTerm"] | null;
            updates_until?: components["schemas"]["Timestamp"] | null;
        };
        /** @description A holder whose session has expired, but whose client may still be running. */
        Ghost: {
            /** @description When its offline grace ends. */
            grace_until: components["schemas"]["Timestamp"];
            holder: components["schemas"]["HolderKey"];
            /** @description The host name that its client reported; `null` if it is not recorded. */
            host?: string | null;
            revoked_session?: components["schemas"]["SessionName"] | null;
        };
        /** @description A license that was bought without an account. */
        GuestLicense: {
            /** @description What to do with the key, which `{key}` stands for. */
            activation_text: string;
            download_url?: string | null;
            id: components["schemas"]["LicenseId"];
            /** @description What it counts, such as `3 computers`. */
            includes: string;
            key: string;
            plan_name: string;
            product_name: string;
        };
        /** @description A purchase without an account. */
        GuestPurchase: {
            /** @description Stripe's payment page. */
            checkout_url?: string | null;
            /** @description The address that the buyer has entered there. */
            email?: string | null;
            /** @description Its id at Stripe. */
            id: string;
            license?: components["schemas"]["GuestLicense"] | null;
            /** @description Whether that address gets the key by mail. */
            mailed: boolean;
            status: components["schemas"]["PurchaseStatus"];
        };
        /** @description An id, code or reference that identifies a resource. */
        Handle: string;
        /** @description The machine's fingerprint. Only a keyed hash of it is stored. */
        HardwareId: string;
        /** @description One hour of the week. */
        HeatHour: {
            /**
             * Format: int32
             * @description From 0 to 23.
             */
            hour: number;
            /**
             * Format: double
             * @description Average of seats in use in these hours, weighted by time; `null` if the period has none of them.
             */
            mean?: number | null;
            /**
             * Format: int32
             * @description The most seats in use at any moment; `null` if the period has none of these hours.
             */
            peak?: number | null;
            /**
             * Format: int64
             * @description Refusals; repeated attempts count once. `null` if the period has none of these hours.
             */
            refusals?: number | null;
            /**
             * Format: int64
             * @description How many seconds of the period are in these hours.
             */
            seconds: number;
            /**
             * Format: int32
             * @description 1 is Monday.
             */
            weekday: number;
        };
        /** @description The hours of the week. */
        HeatMap: components["schemas"]["AboutFigure"] & {
            /** @description The 168 hours. */
            items: components["schemas"]["HeatHour"][];
            /**
             * Format: int32
             * @description Minutes ahead of UTC.
             */
            utc_offset: number;
        };
        /**
         * @description The source of the assumed duration.
         * @enum {string}
         */
        HoldIs: "given" | "median" | "assumed";
        HoldSeconds: number;
        /**
         * @description What a seat is counted for.
         * @enum {string}
         */
        Holder: "fingerprint" | "fingerprint_and_instance" | "user" | "user_and_fingerprint" | "named_user" | "system_user" | "system_user_and_fingerprint";
        HolderKey: string;
        /**
         * @description What holds seats or units.
         * @enum {string}
         */
        HolderKind: "session" | "loan" | "ghost";
        /** @description Totals over a customer's licenses. */
        Holding: {
            /**
             * Format: int32
             * @description The number of seats in use.
             */
            in_use: number;
            /**
             * Format: int32
             * @description The number of licenses.
             */
            licenses: number;
            /**
             * Format: int32
             * @description The total seat limit of the active licenses.
             */
            limit: number;
            /** @description What its active licenses count. */
            totals: components["schemas"]["Total"][];
        };
        /** @description An `https://` or `http://` URL. */
        HttpUrl: string;
        /** @description An identity provider, without its secret. */
        IdentityProvider: {
            /** @description Whether the provider's tokens are accepted as `jwt_token` when a seat is acquired. */
            accept_on_acquire: boolean;
            /** @description The audience (`aud`) that these tokens must have. */
            audience?: string | null;
            /** @description This server's client ID at the provider. Without it, people cannot sign in with this provider. */
            client_id?: string | null;
            created_at: components["schemas"]["Timestamp"];
            customer?: components["schemas"]["CustomerId"] | null;
            /** @description That customer's name. */
            customer_name?: string | null;
            /** @description The claim of its tokens that lists the user's groups. Missing if it has none. */
            groups_claim?: string | null;
            /** @description Whether a client secret is stored. The secret is never shown. */
            has_secret: boolean;
            id: components["schemas"]["ProviderId"];
            /** @description The issuer URL. It cannot be changed. */
            issuer: string;
            /** @description The provider's public keys, if they are configured here instead of fetched. */
            keys?: Record<string, never> | null;
            kind: components["schemas"]["IdentityProviderKind"];
            /** @description The display name on the sign-in button. Unique. */
            name: string;
            /** @description The redirect URI to register at the provider. */
            redirect_uri: string;
            /** @description The scopes to request at sign-in. */
            scopes: string[];
            /** @description Whether to create a customer account for unknown users when they sign in. */
            self_registration: boolean;
            /** @description Whether the addresses of all its accounts count as verified. */
            trust_email: boolean;
            /**
             * Format: int32
             * @description Starts at 1 and increases with every change. Also sent as `ETag`.
             */
            version: number;
        };
        /** @description Changes to an identity provider. Missing members are not changed. */
        IdentityProviderChange: {
            /** @description Whether the provider's tokens are accepted as `jwt_token` when a seat is acquired. */
            accept_on_acquire?: boolean;
            audience?: components["schemas"]["Audience"] | null;
            client_id?: components["schemas"]["ClientId"] | null;
            client_secret?: components["schemas"]["ClientSecret"] | null;
            groups_claim?: components["schemas"]["Name"] | null;
            /**
             * Format: int32
             * @description The expected version. If the current version differs, the change fails with a conflict. Same as `If-Match`.
             */
            if_version?: number | null;
            keys?: components["schemas"]["KeySet"] | null;
            name?: components["schemas"]["Name"] | null;
            /** @description The scopes to request at sign-in. */
            scopes?: components["schemas"]["ScopeName"][];
            /** @description Whether to create a customer account for unknown users when they sign in. */
            self_registration?: boolean;
            /**
             * @description Whether the addresses of all accounts count as verified. Only for `oidc`. Linked accounts stay linked. A change needs
             *     cluster version 3.
             */
            trust_email?: boolean;
        };
        /** @description The result of a check of an identity provider. */
        IdentityProviderCheck: {
            /** @description What failed and what to do; `null` if nothing did. */
            problem?: string | null;
        };
        /**
         * @description The protocol of a provider.
         * @enum {string}
         */
        IdentityProviderKind: "oidc" | "google" | "github";
        /**
         * @description Seats in use compared with the capacity. If the period has no history, `from` equals `to` and every figure is
         *     `null`.
         */
        Idle: components["schemas"]["AboutFigure"] & {
            /**
             * Format: int32
             * @description The capacity at the end of the period.
             */
            capacity: number;
            /**
             * Format: double
             * @description The share of the time in which all seats were in use, from 0 to 1.
             */
            full_share?: number | null;
            /**
             * Format: int32
             * @description Seats that were never needed.
             */
            idle_at_max?: number | null;
            /**
             * Format: int32
             * @description Seats that were not needed for 95 % of the time.
             */
            idle_at_p95?: number | null;
            /**
             * Format: int32
             * @description The most seats in use at any moment.
             */
            max?: number | null;
            /**
             * Format: double
             * @description Average of seats in use, weighted by time.
             */
            mean?: number | null;
            /**
             * Format: int32
             * @description The smallest number of seats that was sufficient for 95 % of the time.
             */
            p95?: number | null;
        };
        /** @description A column of a table. */
        ImportColumn: {
            field?: components["schemas"]["ImportField"] | null;
            /** @description Its heading, which is unique in the table. */
            heading: string;
            /** @description Its first three different values, shortened. */
            samples: string[];
        };
        /** @description The meaning of a column. */
        ImportColumnChoice: {
            field: components["schemas"]["ImportField"];
            /** @description The column's heading in the file. */
            heading: components["schemas"]["Handle"];
        };
        /** @description Numbers of objects in a table. */
        ImportCounts: {
            customers: number;
            licenses: number;
            named_seats: number;
        };
        /**
         * @description The order of day, month and year.
         * @enum {string}
         */
        ImportDates: "dmy" | "mdy" | "ymd";
        /** @description A value of the table that differs from the stored one. */
        ImportDifference: {
            field: components["schemas"]["ImportField"];
            /** @description The value in the table, for people. */
            file: string;
            license?: components["schemas"]["LicenseId"] | null;
            /** @description Why `update` does not apply it. `null` if it does. */
            obstacle?: string | null;
            /** @description The customer's reference. */
            reference: string;
            /** Format: int64 */
            row: number;
            /** @description The stored value, for people. */
            stored: string;
        };
        /**
         * @description What a column means. docs/manage/import.md describes each.
         * @enum {string}
         */
        ImportField: "reference" | "customer" | "company" | "first_name" | "last_name" | "email" | "recipient" | "order" | "product" | "plan" | "license" | "id" | "key" | "status" | "blocked" | "seats" | "quantity" | "own_seats" | "entitlements" | "starts" | "ends" | "term" | "first_use_term" | "late" | "updates_until" | "user" | "ignore";
        /**
         * @description A member of an import's request.
         * @enum {string}
         */
        ImportOption: "columns" | "values" | "plan" | "dates" | "ignore_unknown_columns";
        /** @description How usher reads a table, and what an import would do. */
        ImportPreview: {
            columns: components["schemas"]["ImportColumn"][];
            problem_count: number;
            /** @description The first 200 problems. A table can be imported only without any. */
            problems: components["schemas"]["ImportProblem"][];
            /** @description The result for the rows without problems. Its lists have the first 200 items. */
            report: components["schemas"]["ImportReport"];
            /** @description The number of rows below the headings. */
            rows: number;
            /** @description The sheet that was read. `null` for a CSV file. */
            sheet?: string | null;
            /** @description The visible sheets of a workbook. */
            sheets: string[];
        };
        /** @description Something that must be corrected before the import. */
        ImportProblem: {
            /** @description The column's heading. */
            column?: string | null;
            /** @description How many further rows have the same problem. */
            more_rows: number;
            option?: components["schemas"]["ImportOption"] | null;
            /** @description What is wrong and what to do, for people. */
            problem: string;
            /**
             * Format: int64
             * @description The row in the spreadsheet. `null` for a problem of the whole table.
             */
            row?: number | null;
            /** @description The unknown plan, product or status, for which `values` can give a meaning. */
            value?: string | null;
        };
        /** @description What a table contains, and how far its import is. */
        ImportReport: {
            /** @description The number of values that differ from the stored ones. */
            difference_count: number;
            /** @description The values that differ from the stored ones. Only in a check, and when nothing remains. */
            differences: components["schemas"]["ImportDifference"][];
            /** @description How many changes this call made. */
            done: number;
            /** @description The number of licenses in the table, new or not. */
            license_count: number;
            /** @description The licenses in the order of the table. Only in a check, and when nothing remains. */
            licenses: components["schemas"]["ImportedLicense"][];
            /** @description What did not exist before this call. */
            new: components["schemas"]["ImportCounts"];
            /** @description The customers that did not exist before this call. Only in a check. */
            new_customers: components["schemas"]["ImportedCustomer"][];
            /** @description What was left out or assumed, and why, for people. */
            notes: string[];
            /** @description How many changes are still to be made. Unless it is a check, repeat the call until this is 0. */
            remaining: number;
        };
        /** @description A table to import. */
        ImportRequest: {
            /** @description Only check the table. */
            check?: boolean;
            /** @description What columns mean. This replaces what their headings say. */
            columns?: components["schemas"]["ImportColumnChoice"][];
            dates?: components["schemas"]["ImportDates"] | null;
            /** @description The encoding of a CSV file, such as `windows-1252`, if it is neither UTF-8 nor UTF-16. */
            encoding?: string | null;
            /**
             * @description The bytes of a CSV, `.xlsx` or `.ods` file of up to 16 MiB and 100,000 rows, in base64. docs/manage/import.md describes the
             *     columns.
             */
            file: string;
            /** @description Ignore columns with unknown headings. Otherwise they are an error, because one of them may hold the end dates. */
            ignore_unknown_columns?: boolean;
            plan?: components["schemas"]["Handle"] | null;
            sheet?: components["schemas"]["Handle"] | null;
            /** @description Change existing customers and licenses whose rows differ. Otherwise the differences are only listed. */
            update?: boolean;
            /** @description What values mean, such as another system's names of plans. */
            values?: components["schemas"]["ImportValueChoice"][];
        };
        /**
         * @description What an import does with a license. Only with `update` is a license that differs `updated`.
         * @enum {string}
         */
        ImportState: "new" | "unchanged" | "differs" | "updated";
        /** @description The meaning of a value in a column. */
        ImportValueChoice: {
            /** @description The column's heading in the file. */
            heading: components["schemas"]["Handle"];
            /** @description The text that is read instead. `null` leaves the rows out. */
            means: string | null;
            /** @description The whole text of a cell, in any case. It can be empty. */
            value: string;
        };
        /** @description A customer of a table. */
        ImportedCustomer: {
            email?: string | null;
            name: string;
            reference: string;
        };
        /** @description A license of a table, as it is after the import. */
        ImportedLicense: {
            /** @description The customer's name. */
            customer: string;
            expires_at?: components["schemas"]["Timestamp"] | null;
            /**
             * Format: int64
             * @description How long it lasts from its first use, if that is still to come.
             */
            first_use_term_seconds?: number | null;
            id: components["schemas"]["LicenseId"];
            /** @description The last characters of the key. */
            key_hint: string;
            /** @description The complete key. `null` in a check, and if the license has a key that did not come from this table. */
            license_key?: string | null;
            /** @description The plan, as `product:plan`. */
            plan: string;
            /** @description The customer's reference. */
            reference: string;
            /**
             * Format: int64
             * @description Its first row in the spreadsheet.
             */
            row: number;
            /**
             * Format: int32
             * @description Its own number of seats; `null` if the plan's number applies.
             */
            seats?: number | null;
            starts_at?: components["schemas"]["Timestamp"] | null;
            state: components["schemas"]["ImportState"];
            updates_until?: components["schemas"]["Timestamp"] | null;
            /** @description The addresses of the named seats in the table. */
            users: string[];
        };
        /** @description The contents of a valid file. Exactly one of `request`, `grant` and `usage` is not `null`. */
        InspectedFile: {
            grant?: components["schemas"]["SiteGrant"] | null;
            known?: components["schemas"]["Site"] | null;
            /** @description Why this cluster would refuse to answer the request, install the grant or import the report. */
            problem?: string | null;
            request?: components["schemas"]["SiteRequest"] | null;
            /** @description The cluster id of the site that the file is from or for. */
            site: string;
            usage?: components["schemas"]["UsageSummary"] | null;
        };
        /** @description The grant under which this cluster runs. */
        InstalledGrant: {
            grant?: components["schemas"]["SiteGrant"] | null;
            /** @description Whether the cluster's certificate allows it to issue grants to sites. */
            issues_grants: boolean;
            /** @description The pools that this call has reduced, and granted seats and units that no pool has. */
            notices: string[];
            /** @description The licenses that share the granted seats. */
            pools: components["schemas"]["Pool"][];
            /** @description Whether the cluster has neither a grant nor a certificate, so that it cannot sign yet. */
            uncertified: boolean;
            /** @description What to do, from 30 days before the end of the grant or of one of its licenses. */
            warning?: string | null;
        };
        /** @description Identifies an instance of the application on its machine. It is stored unchanged, because seats can be counted by it. An empty string means none. */
        Instance: string;
        /** @description An invoice at Stripe. */
        Invoice: {
            created_at: components["schemas"]["Timestamp"];
            currency: string;
            due_at?: components["schemas"]["Timestamp"] | null;
            id: string;
            number?: string | null;
            pdf_url?: string | null;
            /**
             * Format: int64
             * @description What went back, by refunds and lost disputes.
             */
            returned: number;
            /** @description `open`, `paid`, `uncollectible` or `void`. */
            status: string;
            /**
             * Format: int64
             * @description In the currency's smallest unit.
             */
            total: number;
            /** @description The page where it can be read and paid. */
            url?: string | null;
        };
        /** @description A line of an invoice. */
        InvoiceLine: {
            /** Format: int64 */
            amount: number;
            description: string;
        };
        /** @description The issuer URL of an identity provider. `https://`; plain `http://` is allowed on loopback only. */
        IssuerUrl: string;
        /** @description A join token, without its secret. */
        JoinToken: {
            created_at: components["schemas"]["Timestamp"];
            /** @description When the token expires. */
            expires_at: components["schemas"]["Timestamp"];
            id: components["schemas"]["JoinTokenId"];
            /**
             * Format: int64
             * @description The node that used the token.
             */
            used_by?: number | null;
        };
        JoinTokenId: string;
        /** @description A join token with its secret. The secret is shown only once. */
        JoinTokenWithSecret: components["schemas"]["JoinToken"] & {
            /** @description The complete token, for `usher join` on the new node. It gives access to all secrets of the cluster. */
            token: string;
        };
        /** @description A key to check. */
        KeyCheck: {
            /** @description The license key. */
            license_key: components["schemas"]["LicenseKey"];
            /** @description Also report how much of the license is used now. */
            with_use?: boolean;
        };
        /** @description The mail for one key. */
        KeyMail: {
            license: components["schemas"]["LicenseId"];
            result: components["schemas"]["KeyMailResult"];
            /** @description The customer's address, or else that of its first admin. */
            to?: string | null;
        };
        /**
         * @description Whether a key is mailed.
         * @enum {string}
         */
        KeyMailResult: "queued" | "already_mailed" | "no_recipient" | "not_active";
        /** @description One result for each key, in their order. */
        KeyMails: {
            items: components["schemas"]["KeyMail"][];
        };
        /** @description The prefix of a product's license keys, such as `CODITECT`. */
        KeyPrefix: string;
        /** @description What happens to the old key and to live sessions. */
        KeyRotation: {
            /**
             * @description Also ends all live sessions and activations of the license, for a key that has leaked. Not together with
             *     `old_key_until`. It costs a customer one move for each activation whose permit still runs.
             */
            end_sessions?: boolean;
            old_key_until?: components["schemas"]["Timestamp"] | null;
        };
        /** @description A JSON Web Key Set (RFC 7517) with public keys. */
        KeySet: Record<string, never>;
        /** @description Who may see a key. */
        KeySharing: {
            /** @description Whether all members of the customer may see it. Those who have seen it can still use it afterwards. */
            shared: boolean;
        };
        /** @description What the holder of a key may know about its license. It is not signed, and grants nothing. */
        KeyStatus: {
            expires_at?: components["schemas"]["Timestamp"] | null;
            late_until?: components["schemas"]["Timestamp"] | null;
            /** @description The code of the license's product. */
            product: string;
            /** @description The operator's reason for the suspension or revocation. */
            reason?: string | null;
            /** @description The page where the license can be renewed. */
            renewal_url?: string | null;
            starts_at: components["schemas"]["Timestamp"];
            status: components["schemas"]["Status"];
            /** @description Whether the key is that of a trial. */
            trial: boolean;
            updates_until?: components["schemas"]["Timestamp"] | null;
            use?: components["schemas"]["PresentUse"] | null;
        };
        /**
         * @description The kind of caller.
         * @enum {string}
         */
        Kind: "operator" | "member" | "token";
        /** @description A license: the right to a number of seats of a plan until a date. */
        License: components["schemas"]["FurtherDates"] & {
            /** @description `true` if it is granted to a site. Only the site then knows what is in use. Missing otherwise. */
            at_site?: boolean | null;
            billing?: components["schemas"]["BillingSummary"] | null;
            /**
             * Format: int64
             * @description The longest loan in days, from the entitlement `usher.borrow_days`. Missing if seats cannot be borrowed.
             */
            borrow_days?: number | null;
            /** @description What is scarce: its seats, or of its units the one with the smallest share left. */
            count: components["schemas"]["Count"];
            created_at: components["schemas"]["Timestamp"];
            customer: components["schemas"]["Licensee"];
            /** @description The customer's e-mail address. Missing if it has none. */
            customer_email?: string | null;
            /** @description The license's own entitlements. They override those of the plan. */
            entitlements: components["schemas"]["Entitlements"];
            expires_at?: components["schemas"]["Timestamp"] | null;
            id: components["schemas"]["LicenseId"];
            /** @description The last characters of its key. */
            key_hint: string;
            kind: components["schemas"]["LicenseKind"];
            plan: components["schemas"]["LicensedPlan"];
            previous_key?: components["schemas"]["PreviousKey"] | null;
            product: components["schemas"]["LicensedProduct"];
            /** @description The operator's reason for the suspension or revocation. */
            reason?: string | null;
            /** @description The number of its rules. Missing if it has none. */
            rules?: number | null;
            /** @description The kind of its seats. */
            seat: components["schemas"]["SeatKind"];
            seats: components["schemas"]["SeatCount"];
            /** @description What that site lacks of the license, and when it gets it. Missing in lists, and if there is nothing to say. */
            site_notices?: string[];
            /** @description The start of the license. */
            starts_at: components["schemas"]["Timestamp"];
            /** @description The current status. */
            status: components["schemas"]["Status"];
            /** @description `true` for a trial without an account: its key is public, and each computer has its own end. Missing otherwise. */
            trial?: boolean | null;
            units?: components["schemas"]["Counts"] | null;
            /**
             * Format: int32
             * @description Starts at 1 and increases with every change. Also sent as `ETag`.
             */
            version: number;
            /**
             * Format: int32
             * @description The number of tickets in its queue whose clients still ask. Missing if there are none.
             */
            waiting?: number | null;
        };
        /** @description How to start using a license. */
        LicenseActivation: {
            /** @description What to do with the key, which `{key}` stands for. */
            activation_text: string;
            /** @description Whom to ask for the key: up to three team admins who have signed in, the earliest first. */
            admins: components["schemas"]["TeamAdmin"][];
            /** @description Whether the caller can get the key with `show-key`. */
            can_show_key: boolean;
            /** @description Where to download the product. */
            download_url?: string | null;
            /** @description Whether members may see the key, if it can be shown again. */
            key_shared: boolean;
            /** @description The vendor's own page for renewals and more seats. */
            renewal_url?: string | null;
        };
        /** @description How a license is paid for, and what its customer can do. */
        LicenseBilling: {
            /** @description Whether more seats can be bought with a one-time payment. */
            can_add_seats: boolean;
            /** @description Whether a new purchase can continue this license. */
            can_buy: boolean;
            can_cancel: boolean;
            /** @description Whether seats and plan can be changed. */
            can_change: boolean;
            /** @description Whether the key can be shown again. */
            can_show_key: boolean;
            /** @description The last 20 changes of the subscription, newest first. */
            history: components["schemas"]["SubscriptionStep"][];
            offer?: components["schemas"]["Offer"] | null;
            /** @description After a payment that the bank wants confirmed: the page where the buyer confirms it. */
            payment_url?: string;
            /** @description Its one-time payments, newest first. */
            payments: components["schemas"]["Payment"][];
            renewal?: components["schemas"]["UpdatesRenewal"] | null;
            source: components["schemas"]["LicenseSource"];
            subscription?: components["schemas"]["Subscription"] | null;
            /** @description The plans that it can get for a one-time payment. */
            upgrades: components["schemas"]["PlanUpgrade"][];
        };
        /**
         * @description Changes to a license. Missing members are not changed. Reducing the seats below the number in use ends no session,
         *     but no seat is granted until enough are released.
         */
        LicenseChange: {
            /**
             * @description Confirms a change after which applications with an SDK before 0.3.0 are refused, because the entitlements exceed 256
             *     bytes.
             */
            confirm_large_entitlements?: boolean;
            entitlements?: components["schemas"]["Entitlements"] | null;
            /**
             * Format: int32
             * @description The expected version. If the current version differs, the change fails with a conflict. Same as `If-Match`.
             */
            if_version?: number | null;
            /**
             * Format: int64
             * @description How long the license can still be used after its end, marked as overdue.
             */
            late_seconds?: number | null;
            plan?: components["schemas"]["Handle"] | null;
            /** @description The names of own entitlements to remove. Those of the plan then apply again. */
            remove_entitlements?: components["schemas"]["EntitlementName"][];
            /**
             * Format: int32
             * @description The license's own number of seats. `null` uses the plan's number.
             */
            seats?: number | null;
            set_entitlements?: components["schemas"]["Entitlements"] | null;
            updates_until?: components["schemas"]["Timestamp"] | null;
        };
        /** @description A license with its expiry. */
        LicenseEnd: components["schemas"]["Owner"] & {
            expires_at?: components["schemas"]["Timestamp"] | null;
            /** @description The license's id. */
            id: components["schemas"]["LicenseId"];
        };
        LicenseId: string;
        /** @description A license in a grant. Its terms apply to all pools together. */
        LicenseInGrant: components["schemas"]["PlanUnits"] & {
            activation?: components["schemas"]["ActivationSettings"] | null;
            /** @description Further seats and units, which end before the license. Missing if there are none. */
            additions?: components["schemas"]["AdditionInGrant"][];
            expires_at: components["schemas"]["Timestamp"];
            /** @description The vendor's id of the license. */
            id: string;
            /** @description Their display names. */
            name: string;
            /** @description Whether an application that has released its seat may start again without a connection. */
            offline_start: boolean;
            /** @description The codes of product and plan, such as `cad:pro`. */
            plan: string;
            terms: components["schemas"]["Terms"];
            updates_until?: components["schemas"]["Timestamp"] | null;
        };
        /**
         * @description A license key. Case, spaces, line breaks and extra dashes are ignored. In a key that was imported from another system, case, spaces and dashes count.
         * @example CODITECT-7K3M9-4QZXT-1V8NR-C2H6B-W5DJE-0GAPF
         */
        LicenseKey: string;
        /**
         * @description The kind of a plan and of its licenses.
         * @enum {string}
         */
        LicenseKind: "floating" | "named" | "activation" | "trial" | "units";
        /** @description The new customer of a license. */
        LicenseMove: {
            /** @description The customer's id or reference. */
            customer: components["schemas"]["Handle"];
        };
        /** @description The rules of a license. */
        LicenseRules: {
            /** @description Whether every matching maximum applies, and every matching reservation can be used. Missing if not. */
            combine?: boolean;
            groups: components["schemas"]["RuleGroup"][];
            /**
             * Format: int64
             * @description How long smaller requests may pass a ticket in the queue.
             */
            patience_seconds: number;
            rules: components["schemas"]["Rule"][];
            /** @description Whether a holder of the key sees who uses the license. Missing if not. */
            show_names?: boolean;
            /**
             * Format: int32
             * @description 0 until they are first set; increases with every change. Also sent as `ETag`.
             */
            version: number;
            /** @description What probably does not do what was meant. Missing if there are none. */
            warnings?: components["schemas"]["RuleWarning"][];
        };
        /**
         * @description The sort fields for licenses.
         * @enum {string}
         */
        LicenseSort: "customer" | "product" | "in_use" | "free" | "ends" | "created";
        /**
         * @description Where a license comes from.
         * @enum {string}
         */
        LicenseSource: "manual" | "free" | "trial" | "subscription" | "one_time";
        /** @description The seats and units of a license. */
        LicenseUnits: {
            /** @description `true` if the license is granted to a site. Only the site then knows what is in use. Missing otherwise. */
            at_site?: boolean | null;
            /** @description The plan's counted features by name. */
            counted_features: {
                [key: string]: components["schemas"]["CountedFeature"];
            };
            default_use?: components["schemas"]["Counts"] | null;
            /** @description What that site, or at a site this pool, lacks of the license, and when it gets it. Missing if there is nothing to say. */
            site_notices?: string[];
            /** @description Its seats first, then its units by name. */
            units: components["schemas"]["UnitLevel"][];
        };
        /** @description A license with its key. The key is shown only once. */
        LicenseWithKey: components["schemas"]["License"] & {
            /** @description The complete license key. It is not stored and cannot be shown again, except when this same call is repeated. */
            license_key: string;
        };
        /** @description The plan of a license. */
        LicensedPlan: {
            code: string;
            /** @description What a seat is counted for. */
            holder: components["schemas"]["Holder"];
            id: components["schemas"]["PlanId"];
            name: string;
        };
        /** @description The product of a license. */
        LicensedProduct: {
            code: string;
            id: components["schemas"]["ProductId"];
            name: string;
        };
        /** @description The customer that holds a license. */
        Licensee: {
            id: components["schemas"]["CustomerId"];
            name: string;
            reference?: string | null;
        };
        /** @default 50 */
        Limit: number;
        /**
         * @description A limit for customers.
         * @enum {string}
         */
        LimitName: "refusals" | "sessions" | "changes" | "streams" | "reads" | "memory" | "checks";
        /** @description The responding node's settings, from the section `limits` of its configuration. */
        LimitSettings: {
            /** Format: int64 */
            changes_per_hour: number;
            /** Format: int64 */
            refusals_per_hour: number;
            /** Format: int64 */
            sessions_per_hour_max: number;
            /** Format: int64 */
            sessions_per_seat_hour: number;
            /** Format: int64 */
            sessions_stored_max: number;
            /** Format: int64 */
            streams_per_customer: number;
        };
        /** @description The calls of a customer that one limit applied to. */
        Limited: {
            /**
             * Format: int64
             * @description The number of calls.
             */
            calls: number;
            customer: components["schemas"]["CustomerId"];
            customer_name: string;
            /** @description The time of the last one. */
            last_at: components["schemas"]["Timestamp"];
            license?: components["schemas"]["LicenseId"] | null;
            limit: components["schemas"]["LimitName"];
        };
        /** @description The limits for customers, and who has reached them. */
        LimitsView: {
            /** @description Who was limited in the last 24 hours, the latest first; at most 100. */
            limited: components["schemas"]["Limited"][];
            /** @description Whether it refuses to store more, because its memory or that of another node is nearly full. */
            memory_full: boolean;
            /**
             * Format: int64
             * @description The memory that it may use.
             */
            memory_limit_bytes?: number | null;
            /**
             * Format: int64
             * @description The memory that the responding node uses, if it is known.
             */
            memory_used_bytes?: number | null;
            /**
             * Format: int64
             * @description The memory of all sessions, tickets, activations and rules, in usual sessions of 768 bytes.
             */
            sessions_stored: number;
            settings: components["schemas"]["LimitSettings"];
            /** @description What needs an operator's attention now. */
            warnings: string[];
        };
        /** @description A note about a line of an options file. */
        LineNote: {
            /** @description Its number, from 1. */
            line: number;
            reason: string;
            result: components["schemas"]["LineResult"];
            /** @description Its first 80 characters. */
            text: string;
        };
        /**
         * @description What became of a line.
         * @enum {string}
         */
        LineResult: "left_out" | "differs" | "not_needed";
        /** @description A customer on the page of a link. */
        LinkCustomer: {
            created_at: components["schemas"]["Timestamp"];
            id: components["schemas"]["CustomerId"];
            /** @description The product and plan of up to ten licenses. */
            licenses: string[];
            name: string;
        };
        /** @description A link that signs in. */
        LinkLogin: {
            account?: components["schemas"]["CustomerId"] | null;
            /** @description Must be `true` if the preview has `leaves_team`. */
            leave_team?: boolean;
            /** @description The part of the link after the `#`. */
            secret: components["schemas"]["LinkSecret"];
            totp?: components["schemas"]["TotpCode"] | null;
        };
        /** @description A link that can be used. */
        LinkPreview: {
            /** @description The address of the invited person; `null` if the link is for the first owner. */
            email?: string | null;
        };
        /** @description An empty object. Only the mail shows whether the address has an account. */
        LinkRequested: Record<string, never>;
        /**
         * Format: password
         * @description The part of a link after the `#`.
         */
        LinkSecret: string;
        /** @description A borrowed seat. */
        Loan: {
            /** @description When it was borrowed. */
            borrowed_at: components["schemas"]["Timestamp"];
            /** @description The id of the person or API token that borrowed it. */
            borrowed_by: string;
            /** @description The name of that person or token, if the caller may see it. */
            borrowed_by_name?: string | null;
            /** @description The address to which the seat is assigned, if it is a named seat. */
            email?: string | null;
            /** @description The host name that the machine reported. It is not verified. */
            host?: string | null;
            /** @description The public name of its session. */
            session: components["schemas"]["SessionName"];
            /** @description The units that it holds. Missing if there are none. */
            units?: components["schemas"]["Counts"];
            /** @description When its token expires. */
            until: components["schemas"]["Timestamp"];
        };
        /** @description A machine's request for a loan, or its return code. Line breaks in it are ignored. */
        LoanText: string;
        /** @description A login, without its secret. */
        Login: {
            /** @description The IP address. */
            address?: string | null;
            /** @description The browser's `User-Agent`. */
            agent?: string | null;
            created_at: components["schemas"]["Timestamp"];
            /** @description Whether this call was made with this login. */
            current: boolean;
            /** @description When the login expires. */
            expires_at: components["schemas"]["Timestamp"];
            id: components["schemas"]["LoginId"];
            /** @description When the login was last used, accurate to a few minutes. */
            used_at: components["schemas"]["Timestamp"];
        };
        /**
         * Format: password
         * @description The code from the console.
         */
        LoginCode: string;
        LoginId: string;
        /** @description All logins of a person. */
        Logins: {
            items: components["schemas"]["Login"][];
        };
        /** @description An activated machine. */
        Machine: {
            activated_at: components["schemas"]["Timestamp"];
            id: components["schemas"]["ActivationId"];
            /** @description When it last called. This may lag by a day. */
            last_seen_at: components["schemas"]["Timestamp"];
            /** @description The host name that it reported. It is not verified. */
            name?: string | null;
            /** @description The operating system that it reported. */
            os?: string | null;
            /** @description Whether it shares a part with the machine that asks. Missing if not. */
            probably_this?: boolean;
        };
        /** @description The machines of a license. */
        Machines: {
            /** @description At most 100: first the one that probably asks, then the longest silent. */
            machines: components["schemas"]["Machine"][];
            seats: components["schemas"]["SeatsInUse"];
        };
        /** @description The key of a license. */
        MachinesRequest: {
            license_key: components["schemas"]["LicenseKey"];
        };
        /** @description A login code, for a program on the person's machine. */
        MadeLoginCode: {
            /** @description The code. The program exchanges it, with its code verifier, for a user token. */
            code: string;
            /** @description When the code expires. */
            expires_at: components["schemas"]["Timestamp"];
        };
        /** @description A new user token. */
        MadeUserToken: {
            /** @description The e-mail address of the token's person. */
            email: string;
            /** @description When the token expires. It becomes invalid earlier if the person is disabled or removed, or their access is reset. */
            expires_at: components["schemas"]["Timestamp"];
            /** @description The token. Applications send it as `jwt_token`. It is not stored. */
            token: string;
        };
        /** @description A mail in the outbox. */
        Mail: {
            /** @description The next attempt of a queued mail; otherwise the last one. */
            attempt_at: components["schemas"]["Timestamp"];
            /** Format: int32 */
            attempts: number;
            /** @description Whether it can be sent again. A secret link is deleted when it is sent. */
            can_resend: boolean;
            created_at: components["schemas"]["Timestamp"];
            customer?: components["schemas"]["CustomerId"] | null;
            /** @description Why the last attempt failed. Customers do not see it. */
            error?: string | null;
            id: components["schemas"]["DocumentId"];
            kind: components["schemas"]["MailKind"];
            license?: components["schemas"]["LicenseId"] | null;
            state: components["schemas"]["MailState"];
            subject: string;
            /** @description The text in the current wording, without a key or secret link. */
            text: string;
            to?: string | null;
        };
        /** @description The plain text of a mail, with variables such as `{product}`. */
        MailBody: string;
        /** @description A wording to try. Missing members are taken from the saved one. */
        MailDraft: {
            body?: components["schemas"]["MailBody"] | null;
            kind: components["schemas"]["MailKind"];
            subject?: components["schemas"]["MailSubject"] | null;
        };
        /** @description Whether mail works. */
        MailHealth: {
            /** @description Why mail fails. */
            error?: string | null;
            since?: components["schemas"]["Timestamp"] | null;
            state: components["schemas"]["MailHealthState"];
        };
        /**
         * @description The result of the test of the settings, and of the mails since.
         * @enum {string}
         */
        MailHealthState: "testing" | "working" | "failing";
        /**
         * @description The kind of a mail.
         * @enum {string}
         */
        MailKind: "key" | "trial_ending" | "renewal" | "payment_failed" | "cancelled" | "ended" | "license_full" | "invitation" | "sign_up" | "account_exists" | "address_in_use" | "confirmation" | "password_reset" | "ending" | "sign_in" | "purchase_failed" | "seats_added" | "updates_ending" | "updates_renewed" | "seat_assigned" | "upgraded" | "refunded" | "problem" | "problem_gone";
        /** @description How mail is sent. */
        MailSettings: {
            health?: components["schemas"]["MailHealth"] | null;
            /** @description The start of links in mails. */
            links_to: string;
            /** @description Whether mails are sent. In a copy of a cluster, it is false until the settings are saved again. */
            sending: boolean;
            smtp?: components["schemas"]["SmtpServer"] | null;
        };
        /**
         * @description The state of a mail.
         * @enum {string}
         */
        MailState: "queued" | "sending" | "sent" | "unconfirmed" | "failed" | "not_sent";
        /** @description The subject of a mail, with variables such as `{product}`. */
        MailSubject: string;
        /** @description The wording of a kind of mail. */
        MailTemplate: {
            body: string;
            /** @description Whether the vendor has changed the wording. */
            edited: boolean;
            /** @description Whether mails of this kind are queued. */
            enabled: boolean;
            kind: components["schemas"]["MailKind"];
            /** @description Whether it cannot be switched off, because the recipient waits for it. */
            required: boolean;
            subject: string;
            /** @description The names that the wording can use in braces. */
            variables: string[];
            /**
             * Format: int32
             * @description Increases with every change. Also sent as `ETag`.
             */
            version: number;
        };
        /** @description Changes to a kind of mail. Missing members are not changed, and `null` restores the default wording. */
        MailTemplateChange: {
            body?: components["schemas"]["MailBody"] | null;
            enabled?: boolean;
            subject?: components["schemas"]["MailSubject"] | null;
        };
        /** @description The wording of all kinds. */
        MailTemplates: {
            items: components["schemas"]["MailTemplate"][];
        };
        /** @description A link from a mail. */
        MailedLink: {
            /** @description The part of the link after the `#`. */
            secret: components["schemas"]["LinkSecret"];
        };
        /** @description The caller. */
        Me: {
            /** @description `true` for a person who signs in by mailed link and has never chosen a password. Otherwise it is missing. */
            by_link_only?: boolean;
            customer?: components["schemas"]["CustomerId"] | null;
            /** @description The person's e-mail address. */
            email?: string | null;
            /** @description The person's id, or the token's. */
            id: string;
            kind: components["schemas"]["Kind"];
            /** @description The person's name, or the token's. */
            name: string;
            /** @description The caller's role. */
            role: components["schemas"]["RoleName"];
            /** @description The scopes of a token. */
            scopes?: components["schemas"]["Scope"][] | null;
            /** @description Whether the person has a second factor. */
            totp?: boolean | null;
        };
        /** @description A rule that decides for a request. */
        MetRule: {
            /** @description Whether it matches only because a fact is missing. */
            by_missing_fact: boolean;
            /**
             * Format: int32
             * @description Its position, from 1.
             */
            rule: number;
        };
        /** @default 0 */
        MinutesAhead: number;
        /** @description An amount in the smallest unit of its currency. */
        Money: {
            /** Format: int64 */
            amount: number;
            currency: string;
        };
        MoreSeats: number;
        /** @description How many activations a customer can still end in the portal. */
        Moves: {
            /**
             * Format: int32
             * @description Ended activations whose endless permit may still be in use.
             */
            endless_ghosts: number;
            /** Format: int32 */
            left: number;
            /**
             * Format: int32
             * @description Moves in a period.
             */
            limit: number;
            next_at?: components["schemas"]["Timestamp"] | null;
            over_seats_until?: components["schemas"]["Timestamp"] | null;
            /** Format: int64 */
            period_seconds: number;
        };
        /** @description Changes to your own account. */
        MyChange: {
            /**
             * Format: int32
             * @description The expected version. If the current version differs, the change fails with a conflict. Same as `If-Match`.
             */
            if_version?: number | null;
            name?: components["schemas"]["Name"] | null;
        };
        /** @description A display name. */
        Name: string;
        /** @description The data of a new account. */
        NewAccount: {
            company?: components["schemas"]["Name"] | null;
            name: components["schemas"]["Name"];
            password: components["schemas"]["NewPassword"];
            /** @description The part of the link after the `#`. */
            secret: components["schemas"]["LinkSecret"];
        };
        /** @description More of a unit until a date. */
        NewAddition: {
            /** Format: int32 */
            count: number;
            unit: components["schemas"]["UnitName"];
            /** @description When it ends. A date without a time means its last moment in the vendor's time zone. */
            until: components["schemas"]["Timestamp"];
        };
        /** @description The user who gets a seat. */
        NewAssignment: {
            /** @description The e-mail address. Case is ignored. */
            email: components["schemas"]["Email"];
            /**
             * @description Also mail the person how to start, at most once for a license in 45 days. It counts like an invitation, and needs a
             *     plan with named seats.
             */
            mail?: boolean;
        };
        /** @description The new branding. A missing `name`, `colour` or `support` is removed. A missing link is kept, and `null` removes it. */
        NewBranding: {
            colour?: components["schemas"]["Colour"] | null;
            /**
             * Format: int32
             * @description The expected version. If the current version differs, the change fails with a conflict. Same as `If-Match`.
             */
            if_version?: number | null;
            name?: components["schemas"]["Name"] | null;
            privacy_url?: components["schemas"]["WebAddress"] | null;
            support?: components["schemas"]["Support"] | null;
            terms_url?: components["schemas"]["WebAddress"] | null;
            website_url?: components["schemas"]["WebAddress"] | null;
        };
        /** @description A counted feature in a request. */
        NewCountedFeature: {
            /**
             * Format: int32
             * @description How much of the unit one use costs.
             */
            cost: number;
            unit: components["schemas"]["UnitName"];
        };
        /** @description A customer to create. */
        NewCustomer: {
            email?: components["schemas"]["Email"] | null;
            name: components["schemas"]["Name"];
            reference?: components["schemas"]["Reference"] | null;
        };
        /** @description A request to confirm one's own address. */
        NewEmailConfirmation: {
            /** @description The page to open afterwards. */
            return_to: components["schemas"]["ReturnTo"];
        };
        /** @description An endless certificate to install. */
        NewEndlessCertificate: {
            /** @description The result of `usher key certify --endless`. */
            certificate: components["schemas"]["Artefact"];
        };
        /** @description Extra seats until a date. */
        NewExtraSeats: {
            /**
             * Format: int32
             * @description The license's expected version. If the current version differs, the change fails with a conflict.
             */
            if_version?: number | null;
            /**
             * Format: int32
             * @description The number of seats in addition to the license's own or its plan's.
             */
            seats: number;
            /** @description When they end. A date without a time means its last moment in the vendor's time zone. */
            until: components["schemas"]["Timestamp"];
        };
        /** @description A first grant or a renewal. */
        NewGrant: {
            /** @description Issue the grant even if the site was restored or copied. Every other copy can then no longer renew. */
            allow?: boolean;
            expires_at?: components["schemas"]["Timestamp"] | null;
            /** @description The text of the site's request file. */
            file: string;
            /** @description Licenses of one customer; those of one plan add up. Default for a renewal: the active ones of those chosen before. */
            licenses?: components["schemas"]["LicenseId"][];
            /** @description Whether the site may fetch renewals from this cluster. Default: as before, at first `false`. */
            self_renewal?: boolean;
        };
        /** @description What to buy without an account. */
        NewGuestPurchase: {
            code?: components["schemas"]["Handle"] | null;
            /** @description The plan of an offer that is `for_guests`. */
            plan_id: components["schemas"]["PlanId"];
            price?: components["schemas"]["Handle"] | null;
            /**
             * Format: int32
             * @description As for a purchase with an account.
             */
            seats?: number | null;
        };
        /** @description An identity provider to add. */
        NewIdentityProvider: {
            /** @description Whether the provider's tokens are accepted as `jwt_token` when a seat is acquired. */
            accept_on_acquire?: boolean;
            audience?: components["schemas"]["Audience"] | null;
            client_id?: components["schemas"]["ClientId"] | null;
            client_secret?: components["schemas"]["ClientSecret"] | null;
            customer?: components["schemas"]["Handle"] | null;
            groups_claim?: components["schemas"]["Name"] | null;
            issuer?: components["schemas"]["IssuerUrl"] | null;
            keys?: components["schemas"]["KeySet"] | null;
            kind: components["schemas"]["IdentityProviderKind"];
            name: components["schemas"]["Name"];
            /** @description The scopes to request at sign-in. The default depends on `kind`. */
            scopes?: components["schemas"]["ScopeName"][];
            /** @description Whether to create a customer account for unknown users when they sign in. */
            self_registration?: boolean;
            /**
             * @description Whether the addresses of all accounts count as verified, also if the provider does not say so. Only for `oidc`, and
             *     only if its users cannot choose their own address.
             */
            trust_email?: boolean;
        };
        /** @description A join token to create. */
        NewJoinToken: {
            /**
             * Format: int64
             * @description The validity in seconds, 1 to 604800.
             * @default 3600
             */
            expires_seconds?: number | null;
        };
        /** @description Keys to mail to their customers. */
        NewKeyMails: {
            /** @description Only show what would be mailed. */
            check?: boolean;
            /** @description The current keys of the licenses. */
            license_keys: components["schemas"]["LicenseKey"][];
        };
        /** @description A license to create. */
        NewLicense: {
            /** @description The customer's id or reference. */
            customer: components["schemas"]["Handle"];
            /** @description Entitlements that override or extend those of the plan. */
            entitlements?: components["schemas"]["Entitlements"];
            expires_at?: components["schemas"]["Timestamp"] | null;
            /**
             * Format: int64
             * @description How long the license can still be used after its end, marked as overdue. Default: 0.
             */
            late_seconds?: number | null;
            /** @description The plan's id, `product:plan` with both codes, or the plan's code if it is unique. */
            plan: components["schemas"]["Handle"];
            reference?: components["schemas"]["Reference"] | null;
            /**
             * Format: int32
             * @description The license's own number of seats. Default: the plan's number.
             */
            seats?: number | null;
            starts_at?: components["schemas"]["Timestamp"] | null;
            term_from?: components["schemas"]["TermFrom"] | null;
            /**
             * Format: int64
             * @description How long the license lasts, instead of `expires_at`.
             */
            term_seconds?: number | null;
            updates_until?: components["schemas"]["Timestamp"] | null;
        };
        /** @description The credentials. */
        NewLogin: {
            email: components["schemas"]["Email"];
            password: components["schemas"]["Password"];
            totp?: components["schemas"]["TotpCode"] | null;
        };
        /** @description A request for a login code. */
        NewLoginCode: {
            /** @description The PKCE code challenge of the program. */
            challenge: components["schemas"]["Challenge"];
        };
        /** @description A new logo. */
        NewLogo: {
            /** @description A PNG or JPEG file in base64: at most 128 KiB, and 4,096 pixels on each side. */
            file: string;
        };
        /** @description How a plan is to be sold. */
        NewOffer: {
            /**
             * Format: int32
             * @description For `invoice`: 1 to 365; default 30.
             */
            days_until_due?: number | null;
            description?: components["schemas"]["Name"] | null;
            /** @description Up to 20 lines that say what the plan includes. */
            features?: components["schemas"]["Name"][];
            kind: components["schemas"]["OfferKind"];
            /**
             * Format: int32
             * @description Its place among the offers, lowest first; default 0. Offers with the same position are ordered by price.
             */
            position?: number | null;
            /**
             * @description For `subscription` and `invoice`: the ids of 1 to 10 recurring prices at Stripe. For `one_time`: of one-time prices,
             *     each for the seats of the plan.
             */
            prices?: components["schemas"]["Handle"][];
            /** @description With `updates_days`: the ids of up to 10 one-time prices for a renewal, each for the seats of the plan. */
            renewal_prices?: components["schemas"]["Handle"][];
            /**
             * Format: int32
             * @description The most seats that can be bought; default 1,000, for `invoice` 10, and at least `seats_min`.
             */
            seats_max?: number | null;
            /**
             * Format: int32
             * @description The fewest seats that can be bought; default 1.
             */
            seats_min?: number | null;
            /**
             * Format: int32
             * @description For `trial`: 1 to 365; default 14.
             */
            trial_days?: number | null;
            /**
             * Format: int32
             * @description For `one_time`: the days of updates that a purchase or a renewal buys, 1 to 3,650, if the plan has no `updates_days`. By
             *     default, updates never end.
             */
            updates_days?: number | null;
            /** @description For `one_time`: up to 10 prices of upgrades to this plan, each for a pack of the earlier plan. */
            upgrades?: components["schemas"]["NewUpgradePrice"][];
            /** @description For `subscription` and `invoice`: whether each price buys the whole plan, with its seats and units, instead of one seat. */
            whole_plan?: boolean;
        };
        /**
         * Format: password
         * @description A new password. It can contain any characters except control characters.
         */
        NewPassword: string;
        /** @description A request for a link that resets a password. */
        NewPasswordReset: {
            email: components["schemas"]["Email"];
            return_to?: components["schemas"]["ReturnTo"] | null;
        };
        /** @description A person to add. */
        NewPerson: {
            customer?: components["schemas"]["Handle"] | null;
            email: components["schemas"]["Email"];
            name: components["schemas"]["Name"];
            role: components["schemas"]["RoleName"];
        };
        /** @description A plan to create. Product, code and name are required; everything else has a default. */
        NewPlan: {
            /**
             * @description For activations: whether containers and other clients with a chosen fingerprint can be activated; by default
             *     not. For floating seats: whether a fingerprint, a node's name or an instance may come from a variable; by
             *     default it may.
             */
            allow_chosen_fingerprints?: boolean;
            /**
             * Format: int64
             * @description The longest loan in days. It sets the entitlement `usher.borrow_days`. Default: no borrowing.
             */
            borrow_days?: number | null;
            /**
             * Format: int64
             * @description For activations: how often an application checks. Default: a day, or half of `offline_for_seconds` if
             *     that is shorter.
             */
            check_every_seconds?: number | null;
            code: components["schemas"]["ShortName"];
            /**
             * Format: int32
             * @description With the holder `system_user`: on how many computers one user may run at the same time. `null` is the
             *     default, 3.
             */
            computers_per_user?: number | null;
            /** @description Counted features by name, at most 512: each costs so many of a unit. Replaces all existing ones. */
            counted_features?: {
                [key: string]: components["schemas"]["NewCountedFeature"];
            } | null;
            default_use?: components["schemas"]["Counts"] | null;
            entitlements?: components["schemas"]["Entitlements"] | null;
            /**
             * Format: int64
             * @description For activations: a silent computer frees its seat after this time, which must be longer than
             *     `offline_for_seconds`. `null` means never. Default: 60 days more than that, and at least 90.
             */
            free_after_seconds?: number | null;
            /**
             * Format: int32
             * @description The maximum number of disconnected clients in offline grace in addition to the seats. `null` means no
             *     limit, or one for each seat of a `reserved` plan. It is the default for a new plan.
             */
            ghosts_max?: number | null;
            /**
             * Format: int64
             * @description How long a disconnected client may continue. Default for a new plan: 86400.
             */
            grace_seconds?: number | null;
            /**
             * Format: int64
             * @description How often a client should send a heartbeat. Must be shorter than the ttl, with time for a retry. Default
             *     for a new plan: 300, or what fits into a shorter `ttl_seconds`.
             */
            heartbeat_seconds?: number | null;
            holder?: components["schemas"]["Holder"] | null;
            /**
             * @description For activations: whether applications may list and replace computers. `null` is the default: up to ten
             *     seats.
             */
            list_machines?: boolean | null;
            /**
             * Format: int32
             * @description For activations: how many a customer may end in a period. `null` is the default: 5, or the seats if
             *     those are more.
             */
            moves?: number | null;
            /**
             * Format: int64
             * @description For activations: the time in which all moves refill. Default: 90 days.
             */
            moves_period_seconds?: number | null;
            name: components["schemas"]["Name"];
            offline?: components["schemas"]["OfflineModeName"] | null;
            /**
             * Format: int64
             * @description For activations: how long a computer runs after its last check. `null` means forever, and needs an
             *     endless certificate. Default: 30 days, or a time between `check_every_seconds` and `free_after_seconds`.
             */
            offline_for_seconds?: number | null;
            /**
             * @description Whether an application that has released its seat may start again without a connection, until the grace of
             *     its last token ends. Only for `lenient` plans without units and `ghosts_max`. Default for a new plan: false.
             */
            offline_start?: boolean;
            /**
             * Format: int32
             * @description Seats that may be used in addition to the license's seats. Default for a new plan: 0.
             */
            overage_max?: number | null;
            /** @description The product's id or code. */
            product: components["schemas"]["Handle"];
            seat?: components["schemas"]["SeatKind"] | null;
            /**
             * Format: int32
             * @description Seats of a license that does not set its own number. Default for a new plan: 1.
             */
            seats?: number | null;
            /**
             * Format: int32
             * @description The maximum number of live sessions per holder. Default for a new plan: 10,000.
             */
            sessions_per_holder_max?: number | null;
            /**
             * Format: int64
             * @description Makes the plan a trial without an account, with this length for each computer. Its `seats` are the
             *     computers that it remembers, by default 100,000.
             */
            trial_seconds?: number | null;
            /**
             * Format: int64
             * @description How long a session lasts without a heartbeat, at least 2. Default for a new plan: 360, or a third more than
             *     a longer `heartbeat_seconds`.
             */
            ttl_seconds?: number | null;
            /**
             * @description Counted units by name, at most 512. Replaces all existing ones. With units, a new plan is `strict` by
             *     default.
             */
            units?: {
                [key: string]: components["schemas"]["PlanUnit"];
            } | null;
            /**
             * Format: int32
             * @description The days of updates of a license that is paid once, free or made by hand. Existing licenses keep their dates.
             *     `null`, the default, means all updates.
             */
            updates_days?: number | null;
        };
        /** @description A new pool. */
        NewPool: {
            /** @description Its name, such as that of a department. */
            name: components["schemas"]["Name"];
            /** @description A plan of the grant, such as `cad:pro`. */
            plan: components["schemas"]["Handle"];
            /**
             * Format: int32
             * @description Its seats. Default: all seats of the granted license, also after renewals.
             */
            seats?: number | null;
            /** @description Its amounts of the granted units. Default for each unit: what the other pools leave. */
            units?: {
                [key: string]: number;
            };
        };
        /** @description A price to create at Stripe. Amounts are in the currency's smallest unit. */
        NewPrice: {
            /** @description An ISO code, such as `usd`. */
            currency: string;
            interval: components["schemas"]["PriceInterval"];
            /** @description The plan's id, or PRODUCT:PLAN. It names the product at Stripe. */
            plan: components["schemas"]["Handle"];
            tax_code?: components["schemas"]["Handle"] | null;
            /**
             * Format: int32
             * @description For each seat and period. With the interval `once`, it is for the seats of the plan.
             */
            unit_amount: number;
            /** @description Up to 10 other amounts for larger orders, fewest seats first. */
            volume?: components["schemas"]["VolumeAmount"][];
        };
        /** @description A product to create. */
        NewProduct: {
            activation_text?: components["schemas"]["ActivationText"] | null;
            code: components["schemas"]["ShortName"];
            download_url?: components["schemas"]["WebAddress"] | null;
            key_prefix: components["schemas"]["KeyPrefix"];
            name: components["schemas"]["Name"];
            renewal_url?: components["schemas"]["WebAddress"] | null;
        };
        /** @description What to buy. */
        NewPurchase: {
            /** @description Must be `true` if the offer has `requires_terms`. */
            accept_terms?: boolean;
            /** @description With an offer of the kind `one_time`, `seats` and `updates` add to `license_id`, and `upgrade` moves it to the plan. The default is `license`. */
            buys?: components["schemas"]["Buys"];
            code?: components["schemas"]["Handle"] | null;
            customer_id?: components["schemas"]["CustomerId"] | null;
            license_id?: components["schemas"]["LicenseId"] | null;
            plan_id: components["schemas"]["PlanId"];
            price?: components["schemas"]["Handle"] | null;
            /**
             * Format: int32
             * @description For paid plans. The default is the offer's minimum. With a one-time price, a multiple of the offer's `seats`. Not with a
             *     price for the whole plan.
             */
            seats?: number | null;
        };
        /** @description The new retention setting. It replaces the existing one completely: history without a limit is kept forever. */
        NewRetention: {
            /**
             * Format: int32
             * @description The expected version. If the current version differs, the change fails with a conflict. Same as `If-Match`.
             */
            if_version?: number | null;
            /**
             * Format: int32
             * @description How many days to keep ended sessions, refusals and sign-ins. Default: forever.
             */
            session_days?: number | null;
            /**
             * Format: int32
             * @description How many days to keep hourly usage. Default: forever.
             */
            usage_days?: number | null;
        };
        /** @description A root file to add. */
        NewRootKeys: {
            /** @description Whether to add keys that were removed from this cluster. Otherwise they are left out. */
            again?: boolean;
            /** @description The text of a `vendor-root.json`. */
            file: string;
        };
        /** @description New rules. They replace the old ones. */
        NewRules: {
            /**
             * @description Apply every matching maximum, let a request use every matching reservation, and let a host name without a dot match
             *     in any domain. Default: as before, at first `false`.
             */
            combine?: boolean;
            groups?: components["schemas"]["RuleGroup"][];
            /**
             * Format: int32
             * @description The expected version. If the current version differs, the change fails with a conflict. Same as `If-Match`.
             */
            if_version?: number | null;
            /**
             * Format: int64
             * @description How long smaller requests may pass a ticket in the queue. Default: 600.
             */
            patience_seconds?: number | null;
            rules: components["schemas"]["Rule"][];
            /** @description Let a holder of the key see who uses the license. Default: as before, at first `false`. */
            show_names?: boolean;
            /** @description Ignored, so that rules can be sent back as they were read. */
            warnings?: components["schemas"]["RuleWarning"][];
        };
        /** @description A request for a link that signs in. */
        NewSignInLink: {
            email: components["schemas"]["Email"];
            return_to?: components["schemas"]["ReturnTo"] | null;
        };
        /** @description The start of a sign-up. */
        NewSignUp: {
            email: components["schemas"]["Email"];
            return_to?: components["schemas"]["ReturnTo"] | null;
        };
        /** @description An application in Entra ID that has the permission `SMTP.SendAsApp`. */
        NewSmtpOAuth: {
            authority?: components["schemas"]["IssuerUrl"] | null;
            client_id: components["schemas"]["ClientId"];
            client_secret?: components["schemas"]["SmtpCredential"] | null;
            scope?: components["schemas"]["ScopeName"] | null;
            /** @description The directory's id or domain. */
            tenant: components["schemas"]["ClientId"];
        };
        /** @description The SMTP server. It replaces the existing settings completely. */
        NewSmtpServer: {
            /** @description Allows `tls: none` for a relay in your own network. Anyone on the way can then read keys and links. */
            allow_unencrypted?: boolean;
            ca_certificate?: components["schemas"]["CertificatesPem"] | null;
            /** @description The sender's address. The sender's name is that of the branding. */
            from: components["schemas"]["Email"];
            host: components["schemas"]["SmtpHost"];
            oauth?: components["schemas"]["NewSmtpOAuth"] | null;
            password?: components["schemas"]["SmtpCredential"] | null;
            /**
             * Format: int32
             * @description Default: 587 for `starttls`, 465 for `tls`, 25 for `none`.
             */
            port?: number | null;
            public_url?: components["schemas"]["HttpUrl"] | null;
            reply_to?: components["schemas"]["Email"] | null;
            tls?: components["schemas"]["SmtpTls"] | null;
            username?: components["schemas"]["SmtpCredential"] | null;
        };
        /** @description An API token to create. */
        NewToken: {
            customer?: components["schemas"]["Handle"] | null;
            expires_at?: components["schemas"]["Timestamp"] | null;
            /** @description The display name, such as the program that uses the token. */
            name: components["schemas"]["Name"];
            scope: components["schemas"]["Scope"];
        };
        /** @description A one-time price for the owners of another plan. */
        NewUpgradePrice: {
            /** @description A plan of the same product and kind: its id, or PRODUCT:PLAN. */
            from_plan: components["schemas"]["Handle"];
            /** @description The id of the price at Stripe. */
            price: components["schemas"]["Handle"];
        };
        /** @description The period of a usage report. */
        NewUsageReport: {
            from?: components["schemas"]["Timestamp"] | null;
            to?: components["schemas"]["Timestamp"] | null;
        };
        /** @description A request for a user token. */
        NewUserToken: {
            /**
             * Format: int64
             * @description The lifetime in seconds. Default: 30 days.
             */
            expires_seconds?: number | null;
        };
        /** @description An endpoint to add. */
        NewWebhook: {
            /** @description The types to receive. Default: all, including those of later releases. */
            events?: components["schemas"]["WebhookEventType"][];
            url: components["schemas"]["HttpUrl"];
        };
        /** @description The backup settings of a node, and its work since it started. */
        NodeBackups: {
            /** @description Whether it responded. */
            answers: boolean;
            /** @description Where it writes backups. This and the members below are `null` if it did not respond or has no backup settings. */
            destination?: string | null;
            /** @description Why its last attempt failed. */
            failure?: string | null;
            /** Format: int64 */
            id: number;
            /**
             * Format: int64
             * @description The time between two backups while it is the leader.
             */
            interval_seconds?: number | null;
            last_good?: components["schemas"]["BackupView"] | null;
            /** @description Its display name. */
            name: string;
            /** @description The public key for which it encrypts them. */
            recovery_key?: string | null;
            /**
             * Format: int64
             * @description The number of the last request that it accepted.
             */
            requests?: number | null;
            /**
             * Format: int64
             * @description The number of the last request that has succeeded or failed.
             */
            requests_done?: number | null;
            running?: components["schemas"]["BackupProgress"] | null;
        };
        /** @description The status of a node, as reported by the node itself. */
        NodeFacts: {
            /** @description Whether the node responded. If not, all other members are `null`. */
            answers: boolean;
            certified_until?: components["schemas"]["Timestamp"] | null;
            /**
             * Format: int64
             * @description Its clock minus the responding node's clock, including the network latency.
             */
            clock_offset_ms?: number | null;
            /**
             * Format: int64
             * @description The free space on the disk with its data.
             */
            disk_free_bytes?: number | null;
            /** Format: int64 */
            id: number;
            /**
             * Format: int64
             * @description The number of entries that are not applied yet.
             */
            lag?: number | null;
            /**
             * Format: int64
             * @description The index of its last log entry.
             */
            last_log?: number | null;
            /**
             * Format: int64
             * @description The size of its log on disk.
             */
            log_bytes?: number | null;
            /** @description Why the keys of an unsealed node are not stored as `seal.key` says; `null` if they are. */
            seal_problem?: string | null;
            /** @description Why the node is sealed and answers no calls; `null` if it is not. */
            sealed?: string | null;
            /** @description The usher version of the node. */
            version?: string | null;
        };
        /** @description The release that a node runs. */
        NodeUpgrade: {
            /** @description Whether it responded. If not, the members below are `null`. */
            answers: boolean;
            /** Format: int64 */
            id: number;
            /** @description Its display name. */
            name: string;
            /**
             * Format: int32
             * @description The newest cluster version that it supports.
             */
            supported_version?: number | null;
            /** @description The version of usher that it runs. */
            version?: string | null;
        };
        /** @description A node of the cluster. */
        NodeView: {
            admitted_at: components["schemas"]["Timestamp"];
            /** @description The URL of its API. */
            api_url: string;
            /**
             * Format: int64
             * @description The number of audit records that it has not copied from the other nodes yet; `null` if it is not known.
             */
            audit_missing?: number | null;
            /**
             * Format: int64
             * @description Its clock minus the leader's clock, at its last response.
             */
            clock_offset_ms?: number | null;
            /**
             * Format: int64
             * @description The time since its last response to the leader.
             */
            heard_ms_ago?: number | null;
            /** Format: int64 */
            id: number;
            /**
             * Format: int64
             * @description The number of entries that it has not received yet. `null` if the leader does not respond.
             */
            lag?: number | null;
            /** @description The display name. */
            name: string;
            /** @description The address for connections from other nodes. */
            peer_address: string;
            /**
             * Format: int64
             * @description The node that it replaces.
             */
            replaces?: number | null;
            role: components["schemas"]["Role"];
        };
        /** @description The conditions on which a plan is sold. */
        Offer: {
            /** Format: int32 */
            days_until_due?: number | null;
            description?: string | null;
            features: string[];
            /** @description Whether it can be bought without an account. In test mode, only the vendor's staff can do so. */
            for_guests: boolean;
            kind: components["schemas"]["OfferKind"];
            /** @description The kind of its licenses. */
            license_kind: components["schemas"]["LicenseKind"];
            plan_code: string;
            plan_id: components["schemas"]["PlanId"];
            plan_name: string;
            /** Format: int32 */
            position: number;
            prices: components["schemas"]["Price"][];
            product_code: string;
            product_id: components["schemas"]["ProductId"];
            product_name: string;
            /** @description What a renewal of updates costs for each `seats`. */
            renewal_prices: components["schemas"]["Price"][];
            /** @description Whether a purchase needs `accept_terms`. Stripe's payment page asks for that itself. */
            requires_terms: boolean;
            seat: components["schemas"]["SeatKind"];
            /**
             * Format: int32
             * @description The seats of a free or trial license, and those that a one-time price buys.
             */
            seats: number;
            /** Format: int32 */
            seats_max: number;
            /** Format: int32 */
            seats_min: number;
            /** @description Whether it is paid for in Stripe's test mode, in which no money is charged. */
            test_mode: boolean;
            /** Format: int32 */
            trial_days?: number | null;
            /**
             * Format: int64
             * @description How long the product can be tried without an account; `null` if it has no such trial.
             */
            trial_seconds?: number | null;
            /** @description The amounts of the plan's units. */
            units: components["schemas"]["Counts"];
            /**
             * Format: int32
             * @description The days of updates that a one-time purchase or a renewal buys; `null` if updates never end.
             */
            updates_days?: number | null;
            /** @description What the owners of other plans pay for this one, for each pack that they have. */
            upgrades: components["schemas"]["UpgradePrice"][];
            /** @description Whether its recurring prices are for the whole plan, and not for each seat. */
            whole_plan: boolean;
        };
        /**
         * @description How a plan is sold.
         * @enum {string}
         */
        OfferKind: "not_for_sale" | "free" | "trial" | "subscription" | "invoice" | "one_time";
        /** @description What the client may do while it is disconnected. */
        Offline: {
            /**
             * Format: int64
             * @description The plan's grace period in seconds; 0 in `strict` mode.
             */
            grace_seconds: number;
            /** @description What happens to the seat while the client is disconnected. */
            mode: components["schemas"]["OfflineModeName"];
            /** @description How long this client may continue while it is disconnected. */
            until: components["schemas"]["Timestamp"];
        };
        /**
         * @description What happens to a seat while its client is disconnected.
         * @enum {string}
         */
        OfflineModeName: "strict" | "lenient" | "reserved";
        /**
         * @description What an open dispute does to a license.
         * @enum {string}
         */
        OnDispute: "flag" | "suspend";
        /**
         * @description What a full refund or a lost dispute does to a license.
         * @enum {string}
         */
        OnRefund: "end" | "revoke" | "keep";
        /** @description All one-time purchases so far. */
        OneTimeFigures: {
            /** @description The licenses whose payment was not returned. */
            licenses: number;
            /** @description The last twelve calendar months in UTC, the oldest first. */
            months: components["schemas"]["SalesMonth"][];
            /** @description The number of those payments. */
            orders_30_days: number;
            /** @description What was paid and not returned, with taxes. */
            revenue: components["schemas"]["Money"][];
            /** @description The same for the payments of the last 30 days. */
            revenue_30_days: components["schemas"]["Money"][];
            /**
             * Format: int64
             * @description Their bought seats.
             */
            seats: number;
        };
        /** @description An options file of FlexNet or RLM. */
        OptionsFile: {
            /** @description Its text, at most 512 KiB. */
            file: string;
        };
        /**
         * @description The sort direction.
         * @enum {string}
         */
        Order: "asc" | "desc";
        /** @description A license's own amounts. */
        OwnUnits: {
            /**
             * Format: int32
             * @description The license's expected version. If the current version differs, the change fails with a conflict.
             */
            if_version?: number | null;
            /** @description Amounts by unit; `null` returns to the plan's. Units that are not named stay as they are. */
            own?: {
                [key: string]: number | null;
            };
            /** @description Instead of `own`: such units to take away. */
            remove_units?: components["schemas"]["UnitName"][];
            /** @description Instead of `own`: units that the plan lacks, for this license alone. The plan must have a unit. */
            units?: {
                [key: string]: components["schemas"]["PlanUnit"];
            };
        };
        /** @description What an application shows of its license. A trial has neither. */
        Owner: {
            /** @description The end of the license key. */
            key_hint?: string | null;
            /** @description The customer's name, unless that is an e-mail address. */
            licensee?: string | null;
        };
        /** @description A page of a list. */
        Page_ActivatedMachine: {
            /** @description The items of this page. */
            items: (components["schemas"]["Machine"] & {
                /** @description The application that it reported. */
                app?: string | null;
                /** @description Whether its permit was carried to it as a file. */
                by_file: boolean;
                /** @description Whether it is among the newest that exceed the license's seats. */
                is_beyond_seats: boolean;
                permit_until?: components["schemas"]["Timestamp"] | null;
                trial_ends_at?: components["schemas"]["Timestamp"] | null;
                /** @description The application's version. */
                version?: string | null;
            })[];
            /** @description Send this as `cursor` to get the next page. `null` on the last page. */
            next_cursor?: string | null;
            /**
             * Format: int64
             * @description The total number of matching items. Only present if the request has `sort`.
             */
            total?: number | null;
        };
        /** @description A page of a list. */
        Page_Adoption: {
            /** @description The items of this page. */
            items: {
                action: components["schemas"]["AdoptionAction"];
                /** @description Whether mails can reach the subscriber. */
                can_mail: boolean;
                customer_id?: components["schemas"]["CustomerId"] | null;
                email?: string | null;
                ended_before_at?: components["schemas"]["Timestamp"] | null;
                license_ends_at?: components["schemas"]["Timestamp"] | null;
                license_id?: components["schemas"]["LicenseId"] | null;
                /** @description The name at Stripe. */
                name: string;
                /** @description Whether nobody can open the license in the portal yet. Invite `email` as the customer's `member-admin`. */
                needs_admin: boolean;
                /** @description Why it is skipped. */
                reason?: string | null;
                /** Format: int32 */
                seats: number;
                /** @description Its id at Stripe. */
                subscription: string;
            }[];
            /** @description Send this as `cursor` to get the next page. `null` on the last page. */
            next_cursor?: string | null;
            /**
             * Format: int64
             * @description The total number of matching items. Only present if the request has `sort`.
             */
            total?: number | null;
        };
        /** @description A page of a list. */
        Page_Assignment: {
            /** @description The items of this page. */
            items: {
                /** @description When it was assigned. */
                assigned_at: components["schemas"]["Timestamp"];
                /** @description The id of the person or API token that assigned it. */
                assigned_by: string;
                /** @description The name of that person or token, if the caller may see it. */
                assigned_by_name?: string | null;
                /**
                 * @description The e-mail address that the seat is assigned to. Users can take the seat if their token contains this address as
                 *     verified.
                 */
                email: string;
                /** @description The `holder` of sessions that use this seat. */
                holder: components["schemas"]["HolderKey"];
                person?: components["schemas"]["Assignee"] | null;
                /**
                 * Format: int32
                 * @description The number of live sessions that use this seat. They end when the seat is unassigned.
                 */
                sessions: number;
            }[];
            /** @description Send this as `cursor` to get the next page. `null` on the last page. */
            next_cursor?: string | null;
            /**
             * Format: int64
             * @description The total number of matching items. Only present if the request has `sort`.
             */
            total?: number | null;
        };
        /** @description A page of a list. */
        Page_Customer: {
            /** @description The items of this page. */
            items: {
                created_at: components["schemas"]["Timestamp"];
                /** @description The contact address. */
                email?: string | null;
                /** @description Totals over all its licenses. */
                holding: components["schemas"]["Holding"];
                id: components["schemas"]["CustomerId"];
                /** @description The display name. */
                name: string;
                /** @description The vendor's own identifier, such as a CRM id. Unique if present. */
                reference?: string | null;
                /**
                 * Format: int32
                 * @description Starts at 1 and increases with every change. Also sent as `ETag`.
                 */
                version: number;
            }[];
            /** @description Send this as `cursor` to get the next page. `null` on the last page. */
            next_cursor?: string | null;
            /**
             * Format: int64
             * @description The total number of matching items. Only present if the request has `sort`.
             */
            total?: number | null;
        };
        /** @description A page of a list. */
        Page_FoundMachine: {
            /** @description The items of this page. */
            items: (components["schemas"]["Machine"] & {
                customer_name: string;
                license: components["schemas"]["LicenseId"];
                /** @description The plan's name. */
                plan: string;
                /** @description The product's name. */
                product: string;
            })[];
            /** @description Send this as `cursor` to get the next page. `null` on the last page. */
            next_cursor?: string | null;
            /**
             * Format: int64
             * @description The total number of matching items. Only present if the request has `sort`.
             */
            total?: number | null;
        };
        /** @description A page of a list. */
        Page_FoundSale: {
            /** @description The items of this page. */
            items: {
                customer_id: components["schemas"]["CustomerId"];
                customer_name?: string | null;
                /** @description The id of the subscription or of the payment page at Stripe. */
                id: string;
                license_id?: components["schemas"]["LicenseId"] | null;
            }[];
            /** @description Send this as `cursor` to get the next page. `null` on the last page. */
            next_cursor?: string | null;
            /**
             * Format: int64
             * @description The total number of matching items. Only present if the request has `sort`.
             */
            total?: number | null;
        };
        /** @description A page of a list. */
        Page_Ghost: {
            /** @description The items of this page. */
            items: {
                /** @description When its offline grace ends. */
                grace_until: components["schemas"]["Timestamp"];
                holder: components["schemas"]["HolderKey"];
                /** @description The host name that its client reported; `null` if it is not recorded. */
                host?: string | null;
                revoked_session?: components["schemas"]["SessionName"] | null;
            }[];
            /** @description Send this as `cursor` to get the next page. `null` on the last page. */
            next_cursor?: string | null;
            /**
             * Format: int64
             * @description The total number of matching items. Only present if the request has `sort`.
             */
            total?: number | null;
        };
        /** @description A page of a list. */
        Page_IdentityProvider: {
            /** @description The items of this page. */
            items: {
                /** @description Whether the provider's tokens are accepted as `jwt_token` when a seat is acquired. */
                accept_on_acquire: boolean;
                /** @description The audience (`aud`) that these tokens must have. */
                audience?: string | null;
                /** @description This server's client ID at the provider. Without it, people cannot sign in with this provider. */
                client_id?: string | null;
                created_at: components["schemas"]["Timestamp"];
                customer?: components["schemas"]["CustomerId"] | null;
                /** @description That customer's name. */
                customer_name?: string | null;
                /** @description The claim of its tokens that lists the user's groups. Missing if it has none. */
                groups_claim?: string | null;
                /** @description Whether a client secret is stored. The secret is never shown. */
                has_secret: boolean;
                id: components["schemas"]["ProviderId"];
                /** @description The issuer URL. It cannot be changed. */
                issuer: string;
                /** @description The provider's public keys, if they are configured here instead of fetched. */
                keys?: Record<string, never> | null;
                kind: components["schemas"]["IdentityProviderKind"];
                /** @description The display name on the sign-in button. Unique. */
                name: string;
                /** @description The redirect URI to register at the provider. */
                redirect_uri: string;
                /** @description The scopes to request at sign-in. */
                scopes: string[];
                /** @description Whether to create a customer account for unknown users when they sign in. */
                self_registration: boolean;
                /** @description Whether the addresses of all its accounts count as verified. */
                trust_email: boolean;
                /**
                 * Format: int32
                 * @description Starts at 1 and increases with every change. Also sent as `ETag`.
                 */
                version: number;
            }[];
            /** @description Send this as `cursor` to get the next page. `null` on the last page. */
            next_cursor?: string | null;
            /**
             * Format: int64
             * @description The total number of matching items. Only present if the request has `sort`.
             */
            total?: number | null;
        };
        /** @description A page of a list. */
        Page_Invoice: {
            /** @description The items of this page. */
            items: {
                created_at: components["schemas"]["Timestamp"];
                currency: string;
                due_at?: components["schemas"]["Timestamp"] | null;
                id: string;
                number?: string | null;
                pdf_url?: string | null;
                /**
                 * Format: int64
                 * @description What went back, by refunds and lost disputes.
                 */
                returned: number;
                /** @description `open`, `paid`, `uncollectible` or `void`. */
                status: string;
                /**
                 * Format: int64
                 * @description In the currency's smallest unit.
                 */
                total: number;
                /** @description The page where it can be read and paid. */
                url?: string | null;
            }[];
            /** @description Send this as `cursor` to get the next page. `null` on the last page. */
            next_cursor?: string | null;
            /**
             * Format: int64
             * @description The total number of matching items. Only present if the request has `sort`.
             */
            total?: number | null;
        };
        /** @description A page of a list. */
        Page_JoinToken: {
            /** @description The items of this page. */
            items: {
                created_at: components["schemas"]["Timestamp"];
                /** @description When the token expires. */
                expires_at: components["schemas"]["Timestamp"];
                id: components["schemas"]["JoinTokenId"];
                /**
                 * Format: int64
                 * @description The node that used the token.
                 */
                used_by?: number | null;
            }[];
            /** @description Send this as `cursor` to get the next page. `null` on the last page. */
            next_cursor?: string | null;
            /**
             * Format: int64
             * @description The total number of matching items. Only present if the request has `sort`.
             */
            total?: number | null;
        };
        /** @description A page of a list. */
        Page_License: {
            /** @description The items of this page. */
            items: (components["schemas"]["FurtherDates"] & {
                /** @description `true` if it is granted to a site. Only the site then knows what is in use. Missing otherwise. */
                at_site?: boolean | null;
                billing?: components["schemas"]["BillingSummary"] | null;
                /**
                 * Format: int64
                 * @description The longest loan in days, from the entitlement `usher.borrow_days`. Missing if seats cannot be borrowed.
                 */
                borrow_days?: number | null;
                /** @description What is scarce: its seats, or of its units the one with the smallest share left. */
                count: components["schemas"]["Count"];
                created_at: components["schemas"]["Timestamp"];
                customer: components["schemas"]["Licensee"];
                /** @description The customer's e-mail address. Missing if it has none. */
                customer_email?: string | null;
                /** @description The license's own entitlements. They override those of the plan. */
                entitlements: components["schemas"]["Entitlements"];
                expires_at?: components["schemas"]["Timestamp"] | null;
                id: components["schemas"]["LicenseId"];
                /** @description The last characters of its key. */
                key_hint: string;
                kind: components["schemas"]["LicenseKind"];
                plan: components["schemas"]["LicensedPlan"];
                previous_key?: components["schemas"]["PreviousKey"] | null;
                product: components["schemas"]["LicensedProduct"];
                /** @description The operator's reason for the suspension or revocation. */
                reason?: string | null;
                /** @description The number of its rules. Missing if it has none. */
                rules?: number | null;
                /** @description The kind of its seats. */
                seat: components["schemas"]["SeatKind"];
                seats: components["schemas"]["SeatCount"];
                /** @description What that site lacks of the license, and when it gets it. Missing in lists, and if there is nothing to say. */
                site_notices?: string[];
                /** @description The start of the license. */
                starts_at: components["schemas"]["Timestamp"];
                /** @description The current status. */
                status: components["schemas"]["Status"];
                /** @description `true` for a trial without an account: its key is public, and each computer has its own end. Missing otherwise. */
                trial?: boolean | null;
                units?: components["schemas"]["Counts"] | null;
                /**
                 * Format: int32
                 * @description Starts at 1 and increases with every change. Also sent as `ETag`.
                 */
                version: number;
                /**
                 * Format: int32
                 * @description The number of tickets in its queue whose clients still ask. Missing if there are none.
                 */
                waiting?: number | null;
            })[];
            /** @description Send this as `cursor` to get the next page. `null` on the last page. */
            next_cursor?: string | null;
            /**
             * Format: int64
             * @description The total number of matching items. Only present if the request has `sort`.
             */
            total?: number | null;
        };
        /** @description A page of a list. */
        Page_Loan: {
            /** @description The items of this page. */
            items: {
                /** @description When it was borrowed. */
                borrowed_at: components["schemas"]["Timestamp"];
                /** @description The id of the person or API token that borrowed it. */
                borrowed_by: string;
                /** @description The name of that person or token, if the caller may see it. */
                borrowed_by_name?: string | null;
                /** @description The address to which the seat is assigned, if it is a named seat. */
                email?: string | null;
                /** @description The host name that the machine reported. It is not verified. */
                host?: string | null;
                /** @description The public name of its session. */
                session: components["schemas"]["SessionName"];
                /** @description The units that it holds. Missing if there are none. */
                units?: components["schemas"]["Counts"];
                /** @description When its token expires. */
                until: components["schemas"]["Timestamp"];
            }[];
            /** @description Send this as `cursor` to get the next page. `null` on the last page. */
            next_cursor?: string | null;
            /**
             * Format: int64
             * @description The total number of matching items. Only present if the request has `sort`.
             */
            total?: number | null;
        };
        /** @description A page of a list. */
        Page_Mail: {
            /** @description The items of this page. */
            items: {
                /** @description The next attempt of a queued mail; otherwise the last one. */
                attempt_at: components["schemas"]["Timestamp"];
                /** Format: int32 */
                attempts: number;
                /** @description Whether it can be sent again. A secret link is deleted when it is sent. */
                can_resend: boolean;
                created_at: components["schemas"]["Timestamp"];
                customer?: components["schemas"]["CustomerId"] | null;
                /** @description Why the last attempt failed. Customers do not see it. */
                error?: string | null;
                id: components["schemas"]["DocumentId"];
                kind: components["schemas"]["MailKind"];
                license?: components["schemas"]["LicenseId"] | null;
                state: components["schemas"]["MailState"];
                subject: string;
                /** @description The text in the current wording, without a key or secret link. */
                text: string;
                to?: string | null;
            }[];
            /** @description Send this as `cursor` to get the next page. `null` on the last page. */
            next_cursor?: string | null;
            /**
             * Format: int64
             * @description The total number of matching items. Only present if the request has `sort`.
             */
            total?: number | null;
        };
        /** @description A page of a list. */
        Page_Offer: {
            /** @description The items of this page. */
            items: {
                /** Format: int32 */
                days_until_due?: number | null;
                description?: string | null;
                features: string[];
                /** @description Whether it can be bought without an account. In test mode, only the vendor's staff can do so. */
                for_guests: boolean;
                kind: components["schemas"]["OfferKind"];
                /** @description The kind of its licenses. */
                license_kind: components["schemas"]["LicenseKind"];
                plan_code: string;
                plan_id: components["schemas"]["PlanId"];
                plan_name: string;
                /** Format: int32 */
                position: number;
                prices: components["schemas"]["Price"][];
                product_code: string;
                product_id: components["schemas"]["ProductId"];
                product_name: string;
                /** @description What a renewal of updates costs for each `seats`. */
                renewal_prices: components["schemas"]["Price"][];
                /** @description Whether a purchase needs `accept_terms`. Stripe's payment page asks for that itself. */
                requires_terms: boolean;
                seat: components["schemas"]["SeatKind"];
                /**
                 * Format: int32
                 * @description The seats of a free or trial license, and those that a one-time price buys.
                 */
                seats: number;
                /** Format: int32 */
                seats_max: number;
                /** Format: int32 */
                seats_min: number;
                /** @description Whether it is paid for in Stripe's test mode, in which no money is charged. */
                test_mode: boolean;
                /** Format: int32 */
                trial_days?: number | null;
                /**
                 * Format: int64
                 * @description How long the product can be tried without an account; `null` if it has no such trial.
                 */
                trial_seconds?: number | null;
                /** @description The amounts of the plan's units. */
                units: components["schemas"]["Counts"];
                /**
                 * Format: int32
                 * @description The days of updates that a one-time purchase or a renewal buys; `null` if updates never end.
                 */
                updates_days?: number | null;
                /** @description What the owners of other plans pay for this one, for each pack that they have. */
                upgrades: components["schemas"]["UpgradePrice"][];
                /** @description Whether its recurring prices are for the whole plan, and not for each seat. */
                whole_plan: boolean;
            }[];
            /** @description Send this as `cursor` to get the next page. `null` on the last page. */
            next_cursor?: string | null;
            /**
             * Format: int64
             * @description The total number of matching items. Only present if the request has `sort`.
             */
            total?: number | null;
        };
        /** @description A page of a list. */
        Page_Payment: {
            /** @description The items of this page. */
            items: {
                /** @description Whether the vendor should look at it. */
                alert: boolean;
                /**
                 * Format: int64
                 * @description After discounts, with taxes.
                 */
                amount: number;
                /**
                 * Format: int64
                 * @description By refunds and lost disputes.
                 */
                amount_returned: number;
                buys: components["schemas"]["Buys"];
                /** @description When usher last fetched it. */
                checked_at: components["schemas"]["Timestamp"];
                currency: string;
                customer_id: components["schemas"]["CustomerId"];
                customer_name?: string | null;
                /** @description What the state means, or why it has an alert. */
                explanation: string;
                /** @description The id of its payment page at Stripe. */
                id: string;
                /** @description The kind of the plan's seats. */
                kind: components["schemas"]["LicenseKind"];
                license_id?: components["schemas"]["LicenseId"] | null;
                /** @description When it was charged. */
                paid_at: components["schemas"]["Timestamp"];
                /** @description Its id among Stripe's payments; `null` if nothing was charged, or until usher next fetches an older one. */
                payment_intent?: string | null;
                plan_id: components["schemas"]["PlanId"];
                /** @description The names of the product and the plan. */
                plan_name?: string | null;
                /**
                 * Format: int32
                 * @description The seats that it adds.
                 */
                seats: number;
                state: components["schemas"]["PaymentState"];
                /**
                 * Format: int32
                 * @description The days of updates that it adds.
                 */
                updates_days?: number | null;
            }[];
            /** @description Send this as `cursor` to get the next page. `null` on the last page. */
            next_cursor?: string | null;
            /**
             * Format: int64
             * @description The total number of matching items. Only present if the request has `sort`.
             */
            total?: number | null;
        };
        /** @description A page of a list. */
        Page_Person: {
            /** @description The items of this page. */
            items: {
                created_at: components["schemas"]["Timestamp"];
                customer?: components["schemas"]["CustomerId"] | null;
                /** @description The customer's name. */
                customer_name?: string | null;
                /** @description Whether the account is disabled, so that the person cannot sign in. */
                disabled: boolean;
                /** @description The e-mail address, which is also the sign-in name. */
                email: string;
                /** @description Whether the person has a password. */
                has_password: boolean;
                id: components["schemas"]["PersonId"];
                /** @description The identity providers with a linked account. */
                identity_providers: components["schemas"]["ProviderId"][];
                invited_until?: components["schemas"]["Timestamp"] | null;
                /** @description The number of current logins. */
                logins: number;
                /** @description Their name for people. */
                name: string;
                role: components["schemas"]["RoleName"];
                seen_at?: components["schemas"]["Timestamp"] | null;
                signed_in_at?: components["schemas"]["Timestamp"] | null;
                /** @description Whether the person has a second factor. */
                totp: boolean;
                /**
                 * Format: int32
                 * @description Starts at 1 and increases with every change. Also sent as `ETag`.
                 */
                version: number;
            }[];
            /** @description Send this as `cursor` to get the next page. `null` on the last page. */
            next_cursor?: string | null;
            /**
             * Format: int64
             * @description The total number of matching items. Only present if the request has `sort`.
             */
            total?: number | null;
        };
        /** @description A page of a list. */
        Page_Plan: {
            /** @description The items of this page. */
            items: (components["schemas"]["Terms"] & components["schemas"]["ShownSettings"] & {
                /** @description Whether it gets no new licenses. */
                archived: boolean;
                /**
                 * Format: int64
                 * @description The longest loan in days, from the entitlement `usher.borrow_days`; 0 if seats cannot be borrowed.
                 */
                borrow_days: number;
                /** @description A short name, unique within the product. */
                code: string;
                created_at: components["schemas"]["Timestamp"];
                id: components["schemas"]["PlanId"];
                kind: components["schemas"]["LicenseKind"];
                /** @description The display name. */
                name: string;
                /** @description The plan's product. */
                product: components["schemas"]["ProductId"];
                /** @description The product's code. */
                product_code: string;
                /** @description After a change: what it means for the sites that have licenses of this plan. Missing if there is nothing to say. */
                site_notices?: string[];
                /** @description That key. Missing if a release before 0.4.0 or an import has made it. */
                trial_key?: string | null;
                trial_license?: components["schemas"]["LicenseId"] | null;
                /**
                 * Format: int32
                 * @description Starts at 1 and increases with every change. Also sent as `ETag`.
                 */
                version: number;
                /** @description After a creation or a change: the settings of the request that have no effect on this plan, or a surprising one. Missing if there are none. */
                warnings?: components["schemas"]["FieldError"][];
            })[];
            /** @description Send this as `cursor` to get the next page. `null` on the last page. */
            next_cursor?: string | null;
            /**
             * Format: int64
             * @description The total number of matching items. Only present if the request has `sort`.
             */
            total?: number | null;
        };
        /** @description A page of a list. */
        Page_Product: {
            /** @description The items of this page. */
            items: {
                /** @description What customers do with their key, which `{key}` stands for. `null` means "Enter this key in" and the name. */
                activation_text?: string | null;
                /** @description A unique short name for tokens, commands and URLs. */
                code: string;
                created_at: components["schemas"]["Timestamp"];
                /** @description Where customers download the product. */
                download_url?: string | null;
                id: components["schemas"]["ProductId"];
                /** @description The prefix of its license keys. */
                key_prefix: string;
                /** @description The display name. */
                name: string;
                /** @description The page where customers renew licenses. Shown when an expired license is used. The default is the portal. */
                renewal_url?: string | null;
                /**
                 * Format: int32
                 * @description Starts at 1 and increases with every change. Also sent as `ETag`.
                 */
                version: number;
            }[];
            /** @description Send this as `cursor` to get the next page. `null` on the last page. */
            next_cursor?: string | null;
            /**
             * Format: int64
             * @description The total number of matching items. Only present if the request has `sort`.
             */
            total?: number | null;
        };
        /** @description A page of a list. */
        Page_RefusalHelp: {
            /** @description The items of this page. */
            items: {
                /** @description The code in the application's error. */
                code: string;
                next: string[];
                /** @description As in the list of refusals. */
                title: string;
            }[];
            /** @description Send this as `cursor` to get the next page. `null` on the last page. */
            next_cursor?: string | null;
            /**
             * Format: int64
             * @description The total number of matching items. Only present if the request has `sort`.
             */
            total?: number | null;
        };
        /** @description A page of a list. */
        Page_Session: {
            /** @description The items of this page. */
            items: {
                beat_at?: components["schemas"]["Timestamp"] | null;
                borrowed_until?: components["schemas"]["Timestamp"] | null;
                client?: components["schemas"]["Client"] | null;
                /** @description The license's customer. */
                customer: components["schemas"]["Licensee"];
                ended_at?: components["schemas"]["Timestamp"] | null;
                /**
                 * Format: int64
                 * @description When the session expires without a heartbeat, in seconds from now.
                 */
                expires_in_seconds?: number | null;
                grace_until?: components["schemas"]["Timestamp"] | null;
                granted_at?: components["schemas"]["Timestamp"] | null;
                /**
                 * Format: int64
                 * @description The plan's heartbeat interval.
                 */
                heartbeat_seconds: number;
                /** @description What the seat is counted for. A keyed hash, the same for all sessions of a holder. */
                holder: components["schemas"]["HolderKey"];
                /** @description The last characters of the license key. */
                key_hint: string;
                /** @description The license whose seat it holds or held. */
                license: components["schemas"]["LicenseId"];
                /** @description What happens to the seat while its client is disconnected. */
                offline: components["schemas"]["OfflineModeName"];
                /** @description The license's plan. */
                plan: components["schemas"]["LicensedPlan"];
                /** @description The license's product. */
                product: components["schemas"]["LicensedProduct"];
                /** @description The project that the client named. It is not verified. */
                project?: string | null;
                /** @description The operator's reason for the revocation. */
                reason?: string | null;
                /** @description The public name. */
                session: components["schemas"]["SessionName"];
                /** @description Whether the session is live, or how it ended. */
                status: components["schemas"]["SessionStatus"];
                /**
                 * @description The user's name in the operating system, on a license with units or rules, or if it could wait or named a
                 *     project. It is not verified.
                 */
                system_user?: string | null;
                units?: components["schemas"]["Counts"] | null;
                user?: components["schemas"]["SessionUser"] | null;
            }[];
            /** @description Send this as `cursor` to get the next page. `null` on the last page. */
            next_cursor?: string | null;
            /**
             * Format: int64
             * @description The total number of matching items. Only present if the request has `sort`.
             */
            total?: number | null;
        };
        /** @description A page of a list. */
        Page_Site: {
            /** @description The items of this page. */
            items: {
                /**
                 * Format: int32
                 * @description How many such requests were allowed.
                 */
                allowed: number;
                /** @description The file of that grant. */
                file: string;
                /** @description Its last grant. */
                grant: components["schemas"]["SiteGrant"];
                /** @description Its cluster id. */
                id: string;
                /** @description What its licenses have here and lack in the grant, as sentences. */
                notices: string[];
                /** @description The last such request for each reason, the newest first. They are kept as evidence. */
                refusals: components["schemas"]["RefusedRequest"][];
                refused?: components["schemas"]["RefusedRequest"] | null;
                /** @description Whether it may fetch renewals. */
                self_renewal: boolean;
                usage?: components["schemas"]["UsageSummary"] | null;
            }[];
            /** @description Send this as `cursor` to get the next page. `null` on the last page. */
            next_cursor?: string | null;
            /**
             * Format: int64
             * @description The total number of matching items. Only present if the request has `sort`.
             */
            total?: number | null;
        };
        /** @description A page of a list. */
        Page_StripePrice: {
            /** @description The items of this page. */
            items: {
                nickname?: string | null;
                plan_id?: components["schemas"]["PlanId"] | null;
                price: components["schemas"]["Price"];
                /** @description The name of its product at Stripe. */
                product_name: string;
            }[];
            /** @description Send this as `cursor` to get the next page. `null` on the last page. */
            next_cursor?: string | null;
            /**
             * Format: int64
             * @description The total number of matching items. Only present if the request has `sort`.
             */
            total?: number | null;
        };
        /** @description A page of a list. */
        Page_Subscription: {
            /** @description The items of this page. */
            items: {
                /** @description Whether the vendor should look at it. */
                alert: boolean;
                /**
                 * Format: int64
                 * @description What paying its open invoices charges, in the smallest unit of the price's currency.
                 */
                amount_due: number;
                by_invoice: boolean;
                cancel_at?: components["schemas"]["Timestamp"] | null;
                /** @description When usher last saw a change. */
                changed_at: components["schemas"]["Timestamp"];
                /** @description When usher last fetched it with its invoices. */
                checked_at: components["schemas"]["Timestamp"];
                customer_id?: components["schemas"]["CustomerId"] | null;
                customer_name?: string | null;
                /** @description What the state means for the license. */
                explanation: string;
                /** @description Its id at Stripe. */
                id: string;
                license_ends_at?: components["schemas"]["Timestamp"] | null;
                license_id?: components["schemas"]["LicenseId"] | null;
                paid_until?: components["schemas"]["Timestamp"] | null;
                period_end?: components["schemas"]["Timestamp"] | null;
                plan_id?: components["schemas"]["PlanId"] | null;
                price?: components["schemas"]["Price"] | null;
                /** Format: int32 */
                seats: number;
                state: components["schemas"]["SubscriptionState"];
                /** @description Its status at Stripe. */
                status: string;
            }[];
            /** @description Send this as `cursor` to get the next page. `null` on the last page. */
            next_cursor?: string | null;
            /**
             * Format: int64
             * @description The total number of matching items. Only present if the request has `sort`.
             */
            total?: number | null;
        };
        /** @description A page of a list. */
        Page_Token: {
            /** @description The items of this page. */
            items: {
                created_at: components["schemas"]["Timestamp"];
                /** @description The id of the person or token that created it, or `system`. `null` for tokens from before this was recorded. */
                created_by?: string | null;
                customer?: components["schemas"]["CustomerId"] | null;
                expires_at?: components["schemas"]["Timestamp"] | null;
                id: components["schemas"]["ApiTokenId"];
                /** @description The display name. */
                name: string;
                revoked_at?: components["schemas"]["Timestamp"] | null;
                scope: components["schemas"]["Scope"];
                used_at?: components["schemas"]["Timestamp"] | null;
            }[];
            /** @description Send this as `cursor` to get the next page. `null` on the last page. */
            next_cursor?: string | null;
            /**
             * Format: int64
             * @description The total number of matching items. Only present if the request has `sort`.
             */
            total?: number | null;
        };
        /** @description A page of a list. */
        Page_WebhookDelivery: {
            /** @description The items of this page. */
            items: {
                /** @description The last ten attempts, the newest first. */
                attempts: components["schemas"]["WebhookAttempt"][];
                /** @description When the event happened. */
                created_at: components["schemas"]["Timestamp"];
                event: components["schemas"]["WebhookEventType"];
                /** @description The header `webhook-id`. */
                event_id: string;
                id: components["schemas"]["DocumentId"];
                next_attempt_at?: components["schemas"]["Timestamp"] | null;
                /** @description The body of the request. */
                payload: string;
                state: components["schemas"]["DeliveryState"];
                webhook: components["schemas"]["DocumentId"];
            }[];
            /** @description Send this as `cursor` to get the next page. `null` on the last page. */
            next_cursor?: string | null;
            /**
             * Format: int64
             * @description The total number of matching items. Only present if the request has `sort`.
             */
            total?: number | null;
        };
        /**
         * Format: password
         * @description A password.
         */
        Password: string;
        /** @description A change of the password. */
        PasswordChange: {
            new: components["schemas"]["NewPassword"];
            /** @description The current password. */
            old: components["schemas"]["Password"];
        };
        /** @description The password, as confirmation. */
        PasswordProof: {
            password: components["schemas"]["Password"];
        };
        /** @description A link and the new password. */
        PasswordReset: {
            password: components["schemas"]["NewPassword"];
            /** @description The part of the link after the `#`. */
            secret: components["schemas"]["LinkSecret"];
        };
        /** @description The ways to reset a password without an administrator. */
        PasswordResetOptions: {
            /** @description Whether customers' people can ask for a link. This needs an SMTP server. */
            by_mail: boolean;
        };
        /** @description The account whose password a link resets. */
        PasswordResetPreview: {
            /** @description Whether a stranger may have added the address to their team. Warn the person, who can leave it by signing up. */
            can_leave_team: boolean;
            email: string;
            /** @description The page to open afterwards. */
            return_to: string;
        };
        /** @description A page of history. Old history may have been deleted. */
        PastPage_Refusal: {
            /** @description The items of this page. */
            items: (components["schemas"]["RefusalLack"] & {
                /** @description The time of the latest attempt. */
                at: components["schemas"]["Timestamp"];
                /** @description The code in the answer to the client. */
                code: string;
                customer: components["schemas"]["CustomerId"];
                customer_name: string;
                /**
                 * @description The address that has no named seat; `null` for other reasons, and if the user's token contained no verified
                 *     address.
                 */
                email?: string | null;
                /** @description The time of the first attempt. */
                first_at: components["schemas"]["Timestamp"];
                /** @description The holder as the plan counts, as in `holder` of sessions. If the acquire has none: the user or the machine. */
                holder: components["schemas"]["HolderKey"];
                /** @description The host name that the client reported. If the record has none, that of one of the holder's live sessions. */
                host?: string | null;
                /** @description The id of the latest attempt. */
                id: components["schemas"]["RefusalId"];
                /**
                 * Format: int32
                 * @description How much of it was in use.
                 */
                in_use?: number | null;
                /** @description The last characters of the license key. */
                key_hint: string;
                /** @description The kind of its license's seats. */
                kind: components["schemas"]["LicenseKind"];
                license: components["schemas"]["LicenseId"];
                /**
                 * Format: int32
                 * @description The limit that was reached, as of the latest attempt. If no seat was assigned: the seats, with the assigned ones as
                 *     `in_use`.
                 */
                limit?: number | null;
                /** @description The plan's name. */
                plan: string;
                /** @description The product's name. */
                product: string;
                reason: components["schemas"]["RefusalReason"];
                /** @description What happened, in words for the kind of its license. */
                title: string;
                /**
                 * Format: int64
                 * @description The number of attempts.
                 */
                tries: number;
            })[];
            kept_from?: components["schemas"]["Timestamp"] | null;
            /** @description Send this as `cursor` to get the next page. `null` on the last page. */
            next_cursor?: string | null;
        };
        /** @description A page of history. Old history may have been deleted. */
        PastPage_UsageHour: {
            /** @description The items of this page. */
            items: {
                /**
                 * Format: int64
                 * @description The number of sessions that expired without a heartbeat.
                 */
                expiries: number;
                /**
                 * Format: int64
                 * @description The number of granted sessions.
                 */
                grants: number;
                /** @description The start of the hour. */
                hour: components["schemas"]["Timestamp"];
                /** @description Whether the hour is still in progress, so that the numbers can increase. */
                open: boolean;
                /**
                 * Format: int32
                 * @description The maximum number of seats in use at the same time.
                 */
                peak: number;
                /** @description The number of recorded refusals, by reason. */
                refusals: {
                    [key: string]: number;
                };
                /** @description The number of further refusals that were only counted, by reason. */
                refusals_counted: {
                    [key: string]: number;
                };
                /**
                 * Format: int64
                 * @description The number of released sessions.
                 */
                releases: number;
                /**
                 * Format: int64
                 * @description The number of renewals: heartbeats, and repeated acquires.
                 */
                renewals: number;
            }[];
            kept_from?: components["schemas"]["Timestamp"] | null;
            /** @description Send this as `cursor` to get the next page. `null` on the last page. */
            next_cursor?: string | null;
        };
        /** @description A one-time payment, and what it buys. Amounts are in the currency's smallest unit. */
        Payment: {
            /** @description Whether the vendor should look at it. */
            alert: boolean;
            /**
             * Format: int64
             * @description After discounts, with taxes.
             */
            amount: number;
            /**
             * Format: int64
             * @description By refunds and lost disputes.
             */
            amount_returned: number;
            buys: components["schemas"]["Buys"];
            /** @description When usher last fetched it. */
            checked_at: components["schemas"]["Timestamp"];
            currency: string;
            customer_id: components["schemas"]["CustomerId"];
            customer_name?: string | null;
            /** @description What the state means, or why it has an alert. */
            explanation: string;
            /** @description The id of its payment page at Stripe. */
            id: string;
            /** @description The kind of the plan's seats. */
            kind: components["schemas"]["LicenseKind"];
            license_id?: components["schemas"]["LicenseId"] | null;
            /** @description When it was charged. */
            paid_at: components["schemas"]["Timestamp"];
            /** @description Its id among Stripe's payments; `null` if nothing was charged, or until usher next fetches an older one. */
            payment_intent?: string | null;
            plan_id: components["schemas"]["PlanId"];
            /** @description The names of the product and the plan. */
            plan_name?: string | null;
            /**
             * Format: int32
             * @description The seats that it adds.
             */
            seats: number;
            state: components["schemas"]["PaymentState"];
            /**
             * Format: int32
             * @description The days of updates that it adds.
             */
            updates_days?: number | null;
        };
        /** @description The pages of a payment at Stripe. They need no sign-in, so do not store or share them. */
        PaymentReceipt: {
            invoice_url?: string | null;
            /** @description It also shows refunds. `null` if nothing was charged. */
            receipt_url?: string | null;
        };
        /**
         * @description What became of a payment. `refunded` and `lost` mean that the vendor keeps nothing, after a refund or a lost dispute.
         * @enum {string}
         */
        PaymentState: "pending" | "failed" | "paid" | "disputed" | "refunded" | "lost";
        /** @description One hour of a license. */
        PeakHour: {
            /**
             * Format: int32
             * @description The capacity at the end of the hour.
             */
            capacity: number;
            /** @description The start of the hour. */
            hour: components["schemas"]["Timestamp"];
            /**
             * Format: int32
             * @description The most seats in use at any moment.
             */
            peak: number;
            /**
             * Format: int64
             * @description Refusals. Attempts of one holder for the same reason count once if each comes within ten minutes of the previous
             *     one.
             */
            refusals: number;
            /**
             * Format: int64
             * @description Acquires refused, for any reason.
             */
            refused: number;
        };
        /** @description The peaks of a license's hours. */
        Peaks: components["schemas"]["AboutFigure"] & {
            /** @description The hours of the period. */
            items: components["schemas"]["PeakHour"][];
            /**
             * Format: int32
             * @description The seats for an invoice: the highest capacity of the hours in which the license had started and was neither
             *     expired nor revoked. `null` if the history does not cover the period.
             */
            seats_while_valid: number | null;
        };
        /** @description The seat of an activated machine. */
        Permit: {
            activation: components["schemas"]["ActivationId"];
            /** @description The certificates for verifying it, starting with the one that the root key signed. */
            chain: string[];
            /** @description The license. For a trial, its end is that of this machine. */
            license: components["schemas"]["LicenseEnd"];
            /** @description The permit: a compact JWS, described in docs/reference/tokens.md. */
            permit: string;
            plan: components["schemas"]["PlanName"];
            /** @description Where the user can buy or renew. */
            renewal_url?: string | null;
            seats?: components["schemas"]["SeatsInUse"] | null;
            /** @description The time on the cluster clock. */
            server_time: components["schemas"]["Timestamp"];
        };
        /** @description A machine's permit. */
        PermitRequest: {
            client?: components["schemas"]["ClientBody"] | null;
            /** @description The machine's fingerprint. */
            hardware_id: components["schemas"]["HardwareId"];
            license_key?: components["schemas"]["LicenseKey"] | null;
            /** @description The last permit, even if it has run out. */
            permit: components["schemas"]["Artefact"];
        };
        /** @description A person with an account. */
        Person: {
            created_at: components["schemas"]["Timestamp"];
            customer?: components["schemas"]["CustomerId"] | null;
            /** @description The customer's name. */
            customer_name?: string | null;
            /** @description Whether the account is disabled, so that the person cannot sign in. */
            disabled: boolean;
            /** @description The e-mail address, which is also the sign-in name. */
            email: string;
            /** @description Whether the person has a password. */
            has_password: boolean;
            id: components["schemas"]["PersonId"];
            /** @description The identity providers with a linked account. */
            identity_providers: components["schemas"]["ProviderId"][];
            invited_until?: components["schemas"]["Timestamp"] | null;
            /** @description The number of current logins. */
            logins: number;
            /** @description Their name for people. */
            name: string;
            role: components["schemas"]["RoleName"];
            seen_at?: components["schemas"]["Timestamp"] | null;
            signed_in_at?: components["schemas"]["Timestamp"] | null;
            /** @description Whether the person has a second factor. */
            totp: boolean;
            /**
             * Format: int32
             * @description Starts at 1 and increases with every change. Also sent as `ETag`.
             */
            version: number;
        };
        /** @description Changes to a person. Missing members are not changed. */
        PersonChange: {
            customer?: components["schemas"]["Handle"] | null;
            /**
             * @description `true` ends all logins and links of the person and prevents new ones. `false` allows the person to sign in
             *     again.
             */
            disabled?: boolean;
            email?: components["schemas"]["Email"] | null;
            /**
             * Format: int32
             * @description The expected version. If the current version differs, the change fails with a conflict. Same as `If-Match`.
             */
            if_version?: number | null;
            name?: components["schemas"]["Name"] | null;
            /**
             * @description `true` removes the person's logins, links, password, second factor, provider accounts and user tokens, revokes the
             *     API tokens that they created, and returns a new link. Use it if another person may have used the account. A move to
             *     another customer, or between a customer and the staff, always does this.
             */
            reset_access?: boolean;
            role?: components["schemas"]["RoleName"] | null;
            /** @description `false` removes a lost second factor. Only the person can set up a new one, so `true` is rejected. */
            totp?: boolean;
        };
        PersonId: string;
        /**
         * @description The sort fields for people.
         * @enum {string}
         */
        PersonSort: "name" | "email" | "created" | "signed_in";
        /** @description A person with a link for choosing a password. The link is shown only once. */
        PersonWithLink: components["schemas"]["Person"] & {
            /**
             * @description The complete link. Anyone who has it can sign in as this person, so send it only to them. It works once and
             *     cannot be shown again, except when this same call is repeated.
             */
            link: string;
            /** @description Whether the link is also sent to the person by mail. */
            mailed: boolean;
        };
        /** @description What is stored about a customer or a person. Each list can continue on the next page. */
        PersonalData: {
            /** @description As in an export of the audit log. `texts` has the names and addresses in a change. */
            audit_records: unknown[];
            computers: unknown[];
            customers: unknown[];
            identity_providers: unknown[];
            licenses: unknown[];
            mails: unknown[];
            named_seats: unknown[];
            /** @description The value of `cursor` for the next page; `null` on the last one. */
            next_cursor?: string | null;
            payments: unknown[];
            /** @description With their logins, and their accounts at identity providers. */
            people: unknown[];
            /** @description The values in rules that name them. */
            rules: unknown[];
            sessions: unknown[];
            /** @description The users and projects that hold units, or wait for them. */
            shares: unknown[];
            subscriptions: unknown[];
            webhook_events: unknown[];
        };
        /** @description Whose data to export. Send `customer` or `person`. */
        PersonalDataRequest: {
            cursor?: components["schemas"]["Handle"] | null;
            customer?: components["schemas"]["Handle"] | null;
            person?: components["schemas"]["Handle"] | null;
        };
        /** @description A plan: an edition of a product. */
        Plan: components["schemas"]["Terms"] & components["schemas"]["ShownSettings"] & {
            /** @description Whether it gets no new licenses. */
            archived: boolean;
            /**
             * Format: int64
             * @description The longest loan in days, from the entitlement `usher.borrow_days`; 0 if seats cannot be borrowed.
             */
            borrow_days: number;
            /** @description A short name, unique within the product. */
            code: string;
            created_at: components["schemas"]["Timestamp"];
            id: components["schemas"]["PlanId"];
            kind: components["schemas"]["LicenseKind"];
            /** @description The display name. */
            name: string;
            /** @description The plan's product. */
            product: components["schemas"]["ProductId"];
            /** @description The product's code. */
            product_code: string;
            /** @description After a change: what it means for the sites that have licenses of this plan. Missing if there is nothing to say. */
            site_notices?: string[];
            /** @description That key. Missing if a release before 0.4.0 or an import has made it. */
            trial_key?: string | null;
            trial_license?: components["schemas"]["LicenseId"] | null;
            /**
             * Format: int32
             * @description Starts at 1 and increases with every change. Also sent as `ETag`.
             */
            version: number;
            /** @description After a creation or a change: the settings of the request that have no effect on this plan, or a surprising one. Missing if there are none. */
            warnings?: components["schemas"]["FieldError"][];
        };
        /** @description Changes to a plan. Missing members are not changed. New terms apply to live sessions from their next heartbeat. */
        PlanChange: {
            /**
             * @description For activations: whether containers and other clients with a chosen fingerprint can be activated; by default
             *     not. For floating seats: whether a fingerprint, a node's name or an instance may come from a variable; by
             *     default it may.
             */
            allow_chosen_fingerprints?: boolean;
            /** @description An archived plan is not for sale and gets no new licenses. Its licenses work as before, and can be renewed. */
            archived?: boolean;
            /**
             * Format: int64
             * @description The longest loan in days; 0 ends borrowing. It sets the entitlement `usher.borrow_days`.
             */
            borrow_days?: number | null;
            /**
             * Format: int64
             * @description For activations: how often an application checks. Default: a day, or half of `offline_for_seconds` if
             *     that is shorter.
             */
            check_every_seconds?: number | null;
            /**
             * Format: int32
             * @description With the holder `system_user`: on how many computers one user may run at the same time. `null` is the
             *     default, 3.
             */
            computers_per_user?: number | null;
            /**
             * @description Confirms a change after which applications with an SDK before 0.3.0 are refused, because the entitlements of a
             *     license exceed 256 bytes.
             */
            confirm_large_entitlements?: boolean;
            /** @description Counted features by name, at most 512: each costs so many of a unit. Replaces all existing ones. */
            counted_features?: {
                [key: string]: components["schemas"]["NewCountedFeature"];
            } | null;
            default_use?: components["schemas"]["Counts"] | null;
            entitlements?: components["schemas"]["Entitlements"] | null;
            /**
             * Format: int64
             * @description For activations: a silent computer frees its seat after this time, which must be longer than
             *     `offline_for_seconds`. `null` means never. Default: 60 days more than that, and at least 90.
             */
            free_after_seconds?: number | null;
            /**
             * Format: int32
             * @description The maximum number of disconnected clients in offline grace in addition to the seats. `null` means no
             *     limit, or one for each seat of a `reserved` plan. It is the default for a new plan.
             */
            ghosts_max?: number | null;
            /**
             * Format: int64
             * @description How long a disconnected client may continue. Default for a new plan: 86400.
             */
            grace_seconds?: number | null;
            /**
             * Format: int64
             * @description How often a client should send a heartbeat. Must be shorter than the ttl, with time for a retry. Default
             *     for a new plan: 300, or what fits into a shorter `ttl_seconds`.
             */
            heartbeat_seconds?: number | null;
            holder?: components["schemas"]["Holder"] | null;
            /**
             * Format: int32
             * @description The expected version. If the current version differs, the change fails with a conflict. Same as `If-Match`.
             */
            if_version?: number | null;
            /**
             * @description For activations: whether applications may list and replace computers. `null` is the default: up to ten
             *     seats.
             */
            list_machines?: boolean | null;
            /**
             * Format: int32
             * @description For activations: how many a customer may end in a period. `null` is the default: 5, or the seats if
             *     those are more.
             */
            moves?: number | null;
            /**
             * Format: int64
             * @description For activations: the time in which all moves refill. Default: 90 days.
             */
            moves_period_seconds?: number | null;
            name?: components["schemas"]["Name"] | null;
            offline?: components["schemas"]["OfflineModeName"] | null;
            /**
             * Format: int64
             * @description For activations: how long a computer runs after its last check. `null` means forever, and needs an
             *     endless certificate. Default: 30 days, or a time between `check_every_seconds` and `free_after_seconds`.
             */
            offline_for_seconds?: number | null;
            /**
             * @description Whether an application that has released its seat may start again without a connection, until the grace of
             *     its last token ends. Only for `lenient` plans without units and `ghosts_max`. Default for a new plan: false.
             */
            offline_start?: boolean;
            /**
             * Format: int32
             * @description Seats that may be used in addition to the license's seats. Default for a new plan: 0.
             */
            overage_max?: number | null;
            /** @description The names of entitlements to remove. */
            remove_entitlements?: components["schemas"]["EntitlementName"][];
            seat?: components["schemas"]["SeatKind"] | null;
            /**
             * Format: int32
             * @description Seats of a license that does not set its own number. Default for a new plan: 1.
             */
            seats?: number | null;
            /**
             * Format: int32
             * @description The maximum number of live sessions per holder. Default for a new plan: 10,000.
             */
            sessions_per_holder_max?: number | null;
            set_entitlements?: components["schemas"]["Entitlements"] | null;
            /**
             * Format: int64
             * @description Makes the plan a trial without an account, with this length for each computer. Its `seats` are the
             *     computers that it remembers, by default 100,000.
             */
            trial_seconds?: number | null;
            /**
             * Format: int64
             * @description How long a session lasts without a heartbeat, at least 2. Default for a new plan: 360, or a third more than
             *     a longer `heartbeat_seconds`.
             */
            ttl_seconds?: number | null;
            /**
             * @description Counted units by name, at most 512. Replaces all existing ones. With units, a new plan is `strict` by
             *     default.
             */
            units?: {
                [key: string]: components["schemas"]["PlanUnit"];
            } | null;
            /**
             * Format: int32
             * @description The days of updates of a license that is paid once, free or made by hand. Existing licenses keep their dates.
             *     `null`, the default, means all updates.
             */
            updates_days?: number | null;
        };
        PlanId: string;
        /** @description The plan of a license. */
        PlanName: {
            /** @description The short name. */
            code: string;
            /** @description The display name. */
            name: string;
        };
        /** @description A unit of a plan, such as cores. */
        PlanUnit: {
            /**
             * Format: int32
             * @description The amount of a license that does not set its own.
             */
            amount: number;
            counting?: components["schemas"]["Counting"];
        };
        /** @description The units of a plan. All members are missing if it has none. */
        PlanUnits: {
            /** @description Its counted features by name. */
            counted_features?: {
                [key: string]: components["schemas"]["CountedFeature"];
            };
            default_use?: components["schemas"]["Counts"] | null;
            /** @description Its units by name. */
            units?: {
                [key: string]: components["schemas"]["PlanUnit"];
            };
        };
        /** @description A plan to which a license can be upgraded. It keeps its key and its computers. */
        PlanUpgrade: {
            /** @description Whether it removes the end of updates, because the plan has all updates. */
            all_updates: boolean;
            plan_id: components["schemas"]["PlanId"];
            plan_name: string;
            prices: components["schemas"]["Price"][];
            /**
             * Format: int32
             * @description How many times the price is charged.
             */
            quantity: number;
            /**
             * Format: int32
             * @description The seats that it adds, if the plan has more. 10,000,000 makes them unlimited.
             */
            seats: number;
        };
        /** @description A share of a granted license. */
        Pool: {
            /** @description Its id as a license of this cluster. */
            id: components["schemas"]["LicenseId"];
            /** Format: int32 */
            in_use: number;
            name: string;
            /** @description The codes of product and plan, as in the grant. */
            plan: string;
            /** @description `true` if it is revoked. It is listed while it has seats in use. Missing otherwise. */
            revoked?: boolean | null;
            /**
             * Format: int32
             * @description The seats that it takes from the grant.
             */
            seats: number;
            /** @description What it takes of the granted units. Missing without units. */
            units?: {
                [key: string]: components["schemas"]["PoolUnit"];
            };
        };
        /** @description A pool's share of a granted unit. */
        PoolUnit: {
            /** Format: int32 */
            amount: number;
            /** Format: int32 */
            in_use: number;
        };
        /** @description The seats or a unit of a license. */
        PresentLevel: {
            /** Format: int32 */
            amount: number;
            /**
             * Format: int32
             * @description What a request without a reservation can get.
             */
            free: number;
            /** Format: int32 */
            in_use: number;
            /**
             * Format: int32
             * @description The unused part of reservations.
             */
            reserved: number;
            /**
             * Format: int32
             * @description What is set aside or saved for the queue.
             */
            set_aside: number;
            /** @description The unit's name, or `seats`. */
            unit: string;
        };
        /** @description How much of a license is used now. */
        PresentUse: {
            /** @description Up to 1,000 of its sessions; `null` unless it is active and its rules have `show_names`. */
            holders?: components["schemas"]["QueueHolder"][] | null;
            /** @description Its seats first, then its units by name. */
            units: components["schemas"]["PresentLevel"][];
            /**
             * Format: int32
             * @description The number of tickets.
             */
            waiting: number;
        };
        /** @description A key that was replaced and still works. */
        PreviousKey: {
            /** @description Its last characters. */
            key_hint: string;
            /** @description When it stops working. */
            until: components["schemas"]["Timestamp"];
        };
        /** @description A price at Stripe. */
        Price: {
            /** @description The ISO code in lower case. */
            currency: string;
            /** @description Its id at Stripe. */
            id: string;
            /** @description `day`, `week`, `month`, `year` or `once`. A price that is paid once is for the seats of its plan, not for one seat. */
            interval: string;
            /**
             * Format: int32
             * @description The number of intervals in a period.
             */
            interval_count: number;
            /** @description How the amount depends on the seats; missing if every seat costs the same. */
            tiers?: components["schemas"]["PriceTiers"];
            /**
             * Format: int64
             * @description The amount per seat and period, in the currency's smallest unit. With `tiers`, it is the amount for one seat.
             */
            unit_amount: number;
            /** @description `true` if this recurring price is for the whole plan, with its seats and units. Otherwise it is missing. */
            whole_plan?: boolean;
        };
        /**
         * @description How often a price is charged.
         * @enum {string}
         */
        PriceInterval: "day" | "week" | "month" | "year" | "once";
        /** @description The amounts for a range of seats. */
        PriceStep: {
            /**
             * Format: int64
             * @description Once for the step.
             */
            flat_amount: number;
            /**
             * Format: int64
             * @description For each seat.
             */
            unit_amount: number;
            /**
             * Format: int32
             * @description The last seat of the range; `null` for the last step.
             */
            up_to?: number | null;
        };
        /** @description The amounts of a price that depends on the number of seats. They are stored since cluster version 3. */
        PriceTiers: {
            /** @description With `true`, each step prices the seats in its range. With `false`, the step of the last seat prices all. */
            graduated: boolean;
            /** @description Fewest seats first. */
            steps: components["schemas"]["PriceStep"][];
        };
        /** @description An error (RFC 9457). */
        Problem: {
            /** @description The permanent error code. Match on this. */
            code: components["schemas"]["Code"];
            /**
             * Format: date
             * @description The day on which the license, the trial or the updates ended, as `detail` names it.
             */
            date?: string | null;
            /** @description What happened and what to do next, for people. */
            detail: string;
            /** @description The invalid fields of the request. */
            errors?: components["schemas"]["FieldError"][];
            /** @description A page that explains this refusal to the user, valid for 30 days. The part after the `#` is secret. */
            explanation_url?: string | null;
            /**
             * Format: int32
             * @description How much of the limit is in use.
             */
            in_use?: number | null;
            /**
             * Format: int32
             * @description The limit that was reached.
             */
            limit?: number | null;
            /** @description The activated machines that hold the seats, if the plan lets applications replace one. */
            machines?: components["schemas"]["Machine"][];
            reason?: components["schemas"]["EndReason"] | null;
            /** @description The page where the license can be renewed. */
            renewal_url?: string | null;
            /** @description The id of this request in the server's log. */
            request_id: string;
            /** @description The kind of resource that was not found, such as `customer` or `api_token`. */
            resource?: string | null;
            /**
             * Format: int64
             * @description Seconds to wait before a retry; also in the `Retry-After` header.
             */
            retry_after?: number | null;
            /**
             * Format: int32
             * @description The position of the rule that refused the request, from 1.
             */
            rule?: number | null;
            /**
             * Format: int32
             * @description The HTTP status.
             */
            status: number;
            /** @description A short summary of the code, always the same for a code. */
            title: string;
            /** @description A URI that identifies the code. */
            type: string;
            /** @description The unit that the refusal is about, or `seats`. */
            unit?: string | null;
            updates_until?: components["schemas"]["Timestamp"] | null;
            /**
             * Format: int32
             * @description How much of it the request needs.
             */
            wanted?: number | null;
        };
        /** @description A licensed product. */
        Product: {
            /** @description What customers do with their key, which `{key}` stands for. `null` means "Enter this key in" and the name. */
            activation_text?: string | null;
            /** @description A unique short name for tokens, commands and URLs. */
            code: string;
            created_at: components["schemas"]["Timestamp"];
            /** @description Where customers download the product. */
            download_url?: string | null;
            id: components["schemas"]["ProductId"];
            /** @description The prefix of its license keys. */
            key_prefix: string;
            /** @description The display name. */
            name: string;
            /** @description The page where customers renew licenses. Shown when an expired license is used. The default is the portal. */
            renewal_url?: string | null;
            /**
             * Format: int32
             * @description Starts at 1 and increases with every change. Also sent as `ETag`.
             */
            version: number;
        };
        /** @description Changes to a product. Missing members are not changed. */
        ProductChange: {
            activation_text?: components["schemas"]["ActivationText"] | null;
            download_url?: components["schemas"]["WebAddress"] | null;
            /**
             * Format: int32
             * @description The expected version. If the current version differs, the change fails with a conflict. Same as `If-Match`.
             */
            if_version?: number | null;
            name?: components["schemas"]["Name"] | null;
            renewal_url?: components["schemas"]["WebAddress"] | null;
        };
        /** @description The figures of a product. */
        ProductFigures: components["schemas"]["Figures"] & {
            code: string;
            id: components["schemas"]["ProductId"];
            name: string;
        };
        /** @description What an application needs to get a seat. Nothing in it is secret. */
        ProductFile: {
            /**
             * @description The cluster's CA in PEM, if the API uses TLS. Applications trust it beside the system's. It has no line breaks,
             *     so that the file has no backslash and can be pasted into source code.
             */
            ca?: string | null;
            /** @description The product's code. */
            product: string;
            root: components["schemas"]["RootKeys"];
            /** @description The key of the product's newest trial that is not archived. */
            trial_key?: string | null;
            /** @description The addresses of the server. */
            urls: string[];
            /** @description The application reads `PREFIX_USHER_URL` instead of `USHER_URL`, and so on. */
            variable_prefix: string;
        };
        ProductId: string;
        ProviderId: string;
        /** @description The certificate of a name in `acme.names`. */
        PublicCertificate: {
            cause?: components["schemas"]["CertificateCause"] | null;
            expires_at?: components["schemas"]["Timestamp"] | null;
            name: string;
            order_at?: components["schemas"]["Timestamp"] | null;
            /** @description The same as text, with what to do. */
            problem?: string | null;
        };
        /** @description A purchase. */
        Purchase: {
            buys: components["schemas"]["Buys"];
            /** @description Stripe's payment page. */
            checkout_url?: string | null;
            /** @description Its id at Stripe; `null` for free plans and trials. */
            id?: string | null;
            /** @description The license key; `null` if it cannot be shown again. */
            key?: string | null;
            license_id?: components["schemas"]["LicenseId"] | null;
            /** @description Whether the customer also gets a mail. */
            mailed: boolean;
            status: components["schemas"]["PurchaseStatus"];
        };
        /** @description Purchases to add to an account. */
        PurchaseClaim: {
            /** @description The id of its `account`. If the preview has `opens`, it can also be one of its purchases. */
            account: components["schemas"]["CustomerId"];
            /** @description The ids of `purchases` in the link's preview. */
            purchases: components["schemas"]["CustomerId"][];
            /** @description The part of the link after the `#`. */
            secret: components["schemas"]["LinkSecret"];
        };
        /**
         * @description The buyer has yet to pay, the payment is on its way, the license exists, or the purchase was given up or its payment has failed.
         * @enum {string}
         */
        PurchaseStatus: "checkout" | "pending" | "complete" | "expired";
        /** @description The queue of a license. */
        Queue: {
            /** @description The sessions that hold what these tickets wait for, the largest first. */
            holders: components["schemas"]["QueueHolder"][];
            /** @description The first tickets, in the order in which they are served. */
            tickets: components["schemas"]["QueuedTicket"][];
            /**
             * Format: int32
             * @description The number of tickets.
             */
            total: number;
        };
        /** @description A session that tickets wait for. */
        QueueHolder: components["schemas"]["Asker"] & {
            kind: components["schemas"]["HolderKind"];
            session?: components["schemas"]["SessionName"] | null;
            /** @description When it was granted. */
            since: components["schemas"]["Timestamp"];
            units: components["schemas"]["Counts"];
        };
        /** @description The place of a ticket. */
        QueuePlace: {
            /**
             * Format: int32
             * @description Its position, from 1.
             */
            position: number;
            /** @description Whether its share is set aside. Repeat the acquire within 10 seconds to take it. */
            ready: boolean;
            /**
             * Format: int64
             * @description Seconds to pause before the next call, because this node holds no more calls open.
             */
            retry_after?: number | null;
        };
        /** @description A request that waits. */
        Queued: components["schemas"]["QueuePlace"] & {
            /** @description The ticket's secret, for waiting and for giving up. It becomes the `session_id`. */
            ticket: string;
        };
        /** @description A request that waits. */
        QueuedTicket: components["schemas"]["Asker"] & {
            /** @description Its number, with which it can be ended. */
            id: string;
            /** @description The instance that its client has named. */
            instance?: string | null;
            /**
             * Format: int32
             * @description Its position, from 1.
             */
            position: number;
            /**
             * Format: int32
             * @description Higher ones are served first.
             */
            priority: number;
            /** @description When it arrived. */
            since: components["schemas"]["Timestamp"];
            state: components["schemas"]["TicketState"];
            /** @description What it will cost. */
            units: components["schemas"]["Counts"];
            /** @description The units and counted features that it named. */
            use: components["schemas"]["Counts"];
            waits_for?: components["schemas"]["WaitsFor"] | null;
        };
        /** @description The operator's reason for an action. It is shown to clients. */
        Reason: string;
        /** @description The reason for an action. */
        ReasonRequest: {
            /** @description The operator's explanation. It is shown to clients. */
            reason: components["schemas"]["Reason"];
        };
        /** @description A record of the audit log. */
        Record: {
            /** @description The current name of the license, or of the subject if it is about no license. */
            about_name?: string | null;
            /** @description The actor: `system`, `client`, or the id of a person or an API token. */
            actor: string;
            /** @description The current name of that person or API token; `Stripe` for a change that follows from a subscription. */
            actor_name?: string | null;
            /** @description When the command was applied, on the cluster clock. */
            at: components["schemas"]["Timestamp"];
            before?: components["schemas"]["Timestamp"] | null;
            cause?: components["schemas"]["SessionStatus"] | null;
            /** @description The fields that the change set. */
            changes?: components["schemas"]["Change"][];
            /** @description The code of the refusal. */
            code?: string | null;
            /** @description The name of the command that was executed or refused. */
            command?: string | null;
            /** @description The customer that was created together with the person. */
            customer?: string | null;
            /** @description The address to which a seat was assigned, or from which it was unassigned. */
            email?: string | null;
            event: components["schemas"]["EventKind"];
            /** @description The type of history that was deleted. */
            history?: string | null;
            /** @description The holder of the seat. */
            holder?: string | null;
            /** @description The host name that the client reported. */
            host?: string | null;
            /**
             * Format: int32
             * @description Seats in use after the event.
             */
            in_use?: number | null;
            /**
             * Format: int64
             * @description Its index in the tree, from 0.
             */
            index: number;
            /** @description The bytes that the tree hashes, in base64, to verify them offline. */
            leaf: string;
            /** @description The license to which the record belongs. */
            license?: string | null;
            /** @description The identity provider of the account. */
            provider?: string | null;
            /** @description The reason, as given by the operator or the ledger. */
            reason?: string | null;
            /**
             * Format: int64
             * @description The number of its command.
             */
            seq: number;
            share?: components["schemas"]["AuditShare"] | null;
            /** @description The id of the object. */
            subject?: string | null;
            /** @description For a refused acquire: what happened, as in the list of refusals. */
            title?: string | null;
            user?: components["schemas"]["SessionUser"] | null;
        };
        /** Format: int64 */
        RecordIndex: number;
        /** @description A login code with its PKCE code verifier. */
        RedeemedCode: {
            code: components["schemas"]["LoginCode"];
            verifier: components["schemas"]["Verifier"];
        };
        /** @description The vendor's own identifier for a customer, such as a CRM id. */
        Reference: string;
        /** @description Refused acquires of one holder for the same reason, each within ten minutes of the previous one. */
        Refusal: components["schemas"]["RefusalLack"] & {
            /** @description The time of the latest attempt. */
            at: components["schemas"]["Timestamp"];
            /** @description The code in the answer to the client. */
            code: string;
            customer: components["schemas"]["CustomerId"];
            customer_name: string;
            /**
             * @description The address that has no named seat; `null` for other reasons, and if the user's token contained no verified
             *     address.
             */
            email?: string | null;
            /** @description The time of the first attempt. */
            first_at: components["schemas"]["Timestamp"];
            /** @description The holder as the plan counts, as in `holder` of sessions. If the acquire has none: the user or the machine. */
            holder: components["schemas"]["HolderKey"];
            /** @description The host name that the client reported. If the record has none, that of one of the holder's live sessions. */
            host?: string | null;
            /** @description The id of the latest attempt. */
            id: components["schemas"]["RefusalId"];
            /**
             * Format: int32
             * @description How much of it was in use.
             */
            in_use?: number | null;
            /** @description The last characters of the license key. */
            key_hint: string;
            /** @description The kind of its license's seats. */
            kind: components["schemas"]["LicenseKind"];
            license: components["schemas"]["LicenseId"];
            /**
             * Format: int32
             * @description The limit that was reached, as of the latest attempt. If no seat was assigned: the seats, with the assigned ones as
             *     `in_use`.
             */
            limit?: number | null;
            /** @description The plan's name. */
            plan: string;
            /** @description The product's name. */
            product: string;
            reason: components["schemas"]["RefusalReason"];
            /** @description What happened, in words for the kind of its license. */
            title: string;
            /**
             * Format: int64
             * @description The number of attempts.
             */
            tries: number;
        };
        /** @description A refusal, and what its user can do. */
        RefusalHelp: {
            /** @description The code in the application's error. */
            code: string;
            next: string[];
            /** @description As in the list of refusals. */
            title: string;
        };
        RefusalId: string;
        /** @description The unit and the rule of a refusal. A member is missing if it does not apply. */
        RefusalLack: {
            /**
             * Format: int32
             * @description How much of it was not in use, but reserved for others or set aside for the queue.
             */
            kept?: number | null;
            /**
             * Format: int32
             * @description The position that the refusing rule had at that time, from 1.
             */
            rule?: number | null;
            /** @description The unit that the refusal is about, or `seats`. */
            unit?: string | null;
            /**
             * Format: int32
             * @description How much of it the request needed.
             */
            wanted?: number | null;
        };
        /** @description The link of a refusal: the complete address, or the part after its `#`. */
        RefusalLinkText: string;
        /**
         * @description Why an acquire was refused.
         * @enum {string}
         */
        RefusalReason: "seat_limit_reached" | "ghost_limit_reached" | "holder_limit_reached" | "license_expired" | "license_not_started" | "license_suspended" | "license_revoked" | "seat_not_assigned" | "unit_limit_reached" | "rule_limit_reached" | "denied_by_rule" | "other";
        /** @description Why an acquire was refused, as far as the history contains it. */
        RefusalView: components["schemas"]["Refusal"] & {
            /** @description The explanation that the client received. */
            detail: string;
            free_by?: components["schemas"]["Timestamp"] | null;
            /**
             * @description Who held the seats or the unit at that time, at most 200 holders, the oldest first. `null` if the reason has nothing
             *     to do with other holders, or if there are too many records since then.
             */
            holders?: components["schemas"]["SeatHolder"][] | null;
            /** @description What to do next. */
            next: string[];
            /** @description The license's seats now. */
            now: components["schemas"]["SeatsNow"];
            unit_now?: components["schemas"]["UnitNow"] | null;
        };
        /** @description Rejected acquires of the last 24 hours, in full hours. */
        Refusals: {
            /** @description The number per reason. */
            by_reason: {
                [key: string]: number;
            };
            /**
             * Format: int64
             * @description Further refusals that were only counted, because their licenses had used their budgets of recorded refusals.
             */
            counted: number;
            /** @description The causes of the latest 500, in words for the kinds of their licenses, the most common first. */
            most: components["schemas"]["CommonRefusal"][];
            /** Format: int64 */
            total: number;
        };
        /** @description A request that may come from a second copy of a site. */
        RefusedRequest: {
            /** @description When it was refused. */
            at: components["schemas"]["Timestamp"];
            /** @description The reason as a sentence. */
            detail: string;
            /** @description The request file. To allow it, issue a grant for it with `allow`. */
            file: string;
            reason: components["schemas"]["Divergence"];
        };
        /** @description The session has ended. */
        Released: {
            /**
             * @description The code with which its next heartbeat would have been refused permanently, such as `SESSION_REVOKED`. A client then keeps no
             *     token for an offline start.
             */
            refusal?: string | null;
            /** @description Whether this call ended the session. `false` if it had already ended or never existed. */
            released: boolean;
            /** @description The session's public name. */
            session: components["schemas"]["SessionName"];
        };
        /** @description A mail with example data. */
        RenderedMail: {
            html: string;
            subject: string;
            text: string;
        };
        /** @description Identifies the request, chosen by the client. Send the same value to repeat a request, and a new value for a new request. */
        RequestName: string;
        /** @description The state of a site when it made a request. */
        RequestedAt: {
            at: components["schemas"]["Timestamp"];
            /** @description The root of their hash tree. */
            audit_root: string;
            /**
             * Format: int64
             * @description The number of audit records.
             */
            audit_size: number;
            /**
             * Format: int32
             * @description Increases with each restore and recovery.
             */
            epoch: number;
        };
        /** @description The retention setting, and the history that exists. */
        Retention: {
            /** @description The time on the cluster clock. */
            at: components["schemas"]["Timestamp"];
            drops_from?: components["schemas"]["Timestamp"] | null;
            oldest?: components["schemas"]["Timestamp"] | null;
            /**
             * Format: int32
             * @description How many days ended sessions with their users, refusals and sign-ins are kept. `null` means forever.
             */
            session_days?: number | null;
            sessions_from?: components["schemas"]["Timestamp"] | null;
            /**
             * Format: int32
             * @description How many days hourly usage is kept. `null` means forever.
             */
            usage_days?: number | null;
            usage_from?: components["schemas"]["Timestamp"] | null;
            /**
             * Format: int32
             * @description Increases with every change; 0 if the retention was never set.
             */
            version: number;
        };
        /** @description A request to return a borrowed seat. */
        ReturnRequest: {
            /** @description One or more codes, `return_…`, as `python -m usher_client borrow return` prints them. */
            return_code: components["schemas"]["LoanText"];
        };
        /** @description A path in the console. */
        ReturnTo: string;
        /** @description The loans that have ended. */
        Returned: {
            /** @description The public names of their sessions. Unknown codes are left out. */
            sessions: components["schemas"]["SessionName"][];
        };
        /**
         * @description The role of a node in the cluster.
         * @enum {string}
         */
        Role: "leader" | "voter" | "learner" | "admitted";
        /**
         * @description A person's permissions. `owner`, `operator`, `support` and `auditor` are roles of the vendor's staff; `member-admin`
         *     and `member` belong to one customer.
         * @enum {string}
         */
        RoleName: "owner" | "operator" | "support" | "auditor" | "member-admin" | "member";
        /** @description The vendor's public root keys as a JSON Web Key Set: the content of `vendor-root.json`. */
        RootKeys: {
            /** @description The keys, ordered by id. */
            keys: Record<string, never>[];
            /** @description The ids of cluster keys that the vendor has withdrawn. */
            withdrawn?: string[];
        };
        /** @description A rule. For each unit and kind of effect, the first matching rule decides, unless the rules `combine`. */
        Rule: {
            /**
             * Format: int32
             * @description For `reserve`, `maximum` and `maximum_each`.
             */
            count?: number | null;
            /**
             * Format: int32
             * @description For `borrow`: the longest loan; 0 allows none.
             */
            days?: number | null;
            effect: components["schemas"]["RuleEffect"];
            match?: components["schemas"]["RuleMatch"] | null;
            per?: components["schemas"]["RulePer"] | null;
            /**
             * Format: int32
             * @description For `priority`: higher ones are served first, and requests without a rule have 0.
             */
            priority?: number | null;
            unit?: components["schemas"]["UnitName"] | null;
        };
        /**
         * @description What a rule does.
         * @enum {string}
         */
        RuleEffect: "allow" | "deny" | "reserve" | "maximum" | "maximum_each" | "priority" | "borrow";
        /** @description A name for some users, hosts, networks or projects. */
        RuleGroup: {
            members?: components["schemas"]["RuleMatch"] | null;
            name: components["schemas"]["RuleValue"];
        };
        /** @description Any of these. Case is ignored, and one `*` in a user, host or project stands for any characters. */
        RuleMatch: {
            /**
             * @description The names of groups.
             * @default []
             */
            groups?: components["schemas"]["RuleValue"][];
            /**
             * @description Claimed: host names.
             * @default []
             */
            hosts?: components["schemas"]["RuleValue"][];
            /**
             * @description Proven: addresses and networks, such as `10.1.0.0/16`.
             * @default []
             */
            networks?: components["schemas"]["RuleValue"][];
            /**
             * @description Claimed: projects.
             * @default []
             */
            projects?: components["schemas"]["RuleValue"][];
            /**
             * @description Claimed: the user's name in the operating system.
             * @default []
             */
            system_users?: components["schemas"]["RuleValue"][];
            /**
             * @description Proven: the verified e-mail address in a user's token, or else its account.
             * @default []
             */
            users?: components["schemas"]["RuleValue"][];
        };
        /**
         * @description What a maximum for each counts by.
         * @enum {string}
         */
        RulePer: "user" | "system_user" | "host" | "project";
        /** @description A request to try. What is left out is a missing fact. */
        RuleTestRequest: {
            address?: components["schemas"]["RuleValue"] | null;
            /** @description The groups in the claim of the user's token. */
            groups?: components["schemas"]["RuleValue"][] | null;
            host?: components["schemas"]["RuleValue"] | null;
            project?: components["schemas"]["RuleValue"] | null;
            system_user?: components["schemas"]["RuleValue"] | null;
            use?: components["schemas"]["Counts"] | null;
            user?: components["schemas"]["RuleValue"] | null;
        };
        /** @description What the rules say about a request. */
        RuleTestResult: {
            /** @description Whether it would be granted if nobody else used the license. */
            allowed: boolean;
            /** @description The rules that decide, in their order. */
            met: components["schemas"]["MetRule"][];
            /**
             * Format: int32
             * @description Its priority in the queue.
             */
            priority: number;
            /** @description Why not, as its user would read it. */
            problem?: string | null;
            /** @description What it would cost. */
            units: components["schemas"]["Counts"];
        };
        /** @description A user, group, network, host or project, as rules match it. */
        RuleValue: string;
        /** @description A part of a rule or a group that probably does not do what was meant. */
        RuleWarning: {
            field: string;
            problem: string;
        };
        /** @description What was sold, and what is at risk. */
        SalesFigures: {
            /** @description The time for which the figures hold. */
            at: components["schemas"]["Timestamp"];
            /** @description The 100 of them whose licenses end first, in their present state. */
            at_risk: components["schemas"]["Subscription"][];
            /**
             * @description The number of subscriptions with a failed payment, an alert, or an end within 30 days and no renewal in sight.
             *     The alert that Stripe has not confirmed a subscription for days does not count.
             */
            at_risk_total: number;
            by_state: components["schemas"]["SubscriptionCount"][];
            free_licenses: number;
            /** @description Their list prices per month, before discounts and taxes. */
            monthly_revenue: components["schemas"]["Money"][];
            one_time: components["schemas"]["OneTimeFigures"];
            /** @description Up to 100 one-time payments that have an alert now. */
            payment_alerts: components["schemas"]["Payment"][];
            /**
             * Format: int64
             * @description The seats of subscriptions that are running, without trials and pauses.
             */
            seats_sold: number;
            trials: components["schemas"]["TrialFigures"];
        };
        /** @description The one-time payments of a month that were not returned. */
        SalesMonth: {
            /** @description Such as `2027-03`. */
            month: string;
            orders: number;
            /** @description With taxes. */
            revenue: components["schemas"]["Money"][];
        };
        /**
         * @description The permissions of an API token: everything, heartbeat batches only, or those of the role with the same name.
         * @enum {string}
         */
        Scope: "admin" | "heartbeats" | "operator" | "support" | "auditor" | "member-admin" | "member";
        /** @description A scope to request from the identity provider, such as `openid`. */
        ScopeName: string;
        /** @description The text to search for. Case is ignored. */
        Search: string;
        /** @description An acquired seat, with all data for the client. */
        Seat: {
            /** @description The certificates for verifying the token, starting with the one that the root key signed. */
            chain: string[];
            /** @description The license's entitlements, including those of the plan. */
            entitlements: components["schemas"]["Entitlements"];
            /** @description When the token expires. */
            expires_at: components["schemas"]["Timestamp"];
            /**
             * Format: int64
             * @description How often to send a heartbeat.
             */
            heartbeat_seconds: number;
            /** @description The license. */
            license: components["schemas"]["LicenseEnd"];
            /** @description What the client may do while it is disconnected. */
            offline: components["schemas"]["Offline"];
            /** @description The plan. */
            plan: components["schemas"]["PlanName"];
            /** @description The license's seats. */
            seats: components["schemas"]["SeatsInUse"];
            /** @description The time on the cluster clock. */
            server_time: components["schemas"]["Timestamp"];
            /** @description The session's public name, for lists and logs. */
            session: components["schemas"]["SessionName"];
            /** @description The session's secret id. Anyone who has it can renew and release the seat. */
            session_id: string;
            /** @description The session token: a compact JWS, described in docs/reference/tokens.md. */
            signed_token: string;
            /**
             * Format: int64
             * @description The token's lifetime in seconds, counted from when the request was sent.
             */
            ttl_seconds: number;
            /** @description The units that the session holds. Missing if there are none. */
            units?: components["schemas"]["Counts"];
        };
        /** @description Seat calls of one kind. */
        SeatCalls: {
            /** Format: int64 */
            count: number;
            /**
             * Format: int64
             * @description Calls that got a server error, or whose client gave up after more than a second. A refusal is not a failure.
             */
            failed: number;
            /**
             * Format: double
             * @description The time that all of them took together.
             */
            seconds: number;
        };
        /** @description The current seats of a license. */
        SeatCount: {
            /**
             * Format: int32
             * @description The number of assigned seats. They have an effect if the plan's `holder` is `named_user`.
             */
            assigned: number;
            /**
             * Format: int32
             * @description The ended activations whose permit may still run: those among the ghosts, and the endless and the returned ones.
             *     Missing if the seats are no activations.
             */
            ended_permits?: number | null;
            extra?: components["schemas"]["ExtraSeats"] | null;
            /**
             * Format: int32
             * @description The number of ghosts: holders whose session has expired, but whose client may still be running in its offline
             *     grace, and ended activations whose permit may still run.
             */
            ghosts: number;
            /**
             * Format: int32
             * @description The number of seats in use: activations, or else holders with a live session.
             */
            in_use: number;
            /**
             * Format: int32
             * @description The maximum number of seats in use, including overage and extra seats.
             */
            limit: number;
            /** @description The number of borrowed sessions. Missing if there are none. */
            loans?: number | null;
            /**
             * Format: int32
             * @description The part of `limit` that is overage.
             */
            overage: number;
            /**
             * Format: int32
             * @description The license's own number of seats; `null` if the plan's number applies.
             */
            own?: number | null;
            /**
             * Format: int32
             * @description The number of live sessions.
             */
            sessions: number;
        };
        /** @description The holder of a seat. */
        SeatHolder: {
            /**
             * Format: int32
             * @description How much of the refusal's `unit` it held. Missing for seats.
             */
            count?: number | null;
            ended_at?: components["schemas"]["Timestamp"] | null;
            holder: components["schemas"]["HolderKey"];
            /** @description The host name that its client reported. */
            host?: string | null;
            /**
             * Format: int32
             * @description The number of its sessions at that time.
             */
            sessions: number;
            since?: components["schemas"]["Timestamp"] | null;
        };
        /**
         * @description The kind of a seat.
         * @enum {string}
         */
        SeatKind: "floating" | "activation";
        /** @description The seats of a license. */
        SeatsInUse: {
            /**
             * Format: int32
             * @description The number of seats in use.
             */
            in_use: number;
            /**
             * Format: int32
             * @description The seat limit.
             */
            limit: number;
        };
        /** @description How many seats a license has, and how many are in use. */
        SeatsNow: {
            /**
             * Format: int32
             * @description Seats in use.
             */
            in_use: number;
            /**
             * Format: int32
             * @description The seats that can be in use at the same time.
             */
            limit: number;
        };
        /** @default 600 */
        Seconds: number;
        /** @description The rotation of a secret. */
        SecretRotation: {
            /**
             * Format: int32
             * @description How long the previous secret also signs. Default: one day.
             */
            overlap_seconds?: number | null;
        };
        /** @description The seat calls of the last hour. Each node counts in memory, from its start. Available without a quorum. */
        ServiceLevelsView: {
            acquires: components["schemas"]["SeatCalls"];
            /** @description A batch of heartbeats is one call. */
            heartbeats: components["schemas"]["SeatCalls"];
            /** @description The names of the nodes whose calls are missing, because they do not respond or run an earlier release. */
            nodes_missing: string[];
            releases: components["schemas"]["SeatCalls"];
            /**
             * Format: int64
             * @description The longest time that a session kept its seat without a heartbeat.
             */
            silence_max_seconds: number;
        };
        /** @description A live or recently ended session. */
        Session: {
            beat_at?: components["schemas"]["Timestamp"] | null;
            borrowed_until?: components["schemas"]["Timestamp"] | null;
            client?: components["schemas"]["Client"] | null;
            /** @description The license's customer. */
            customer: components["schemas"]["Licensee"];
            ended_at?: components["schemas"]["Timestamp"] | null;
            /**
             * Format: int64
             * @description When the session expires without a heartbeat, in seconds from now.
             */
            expires_in_seconds?: number | null;
            grace_until?: components["schemas"]["Timestamp"] | null;
            granted_at?: components["schemas"]["Timestamp"] | null;
            /**
             * Format: int64
             * @description The plan's heartbeat interval.
             */
            heartbeat_seconds: number;
            /** @description What the seat is counted for. A keyed hash, the same for all sessions of a holder. */
            holder: components["schemas"]["HolderKey"];
            /** @description The last characters of the license key. */
            key_hint: string;
            /** @description The license whose seat it holds or held. */
            license: components["schemas"]["LicenseId"];
            /** @description What happens to the seat while its client is disconnected. */
            offline: components["schemas"]["OfflineModeName"];
            /** @description The license's plan. */
            plan: components["schemas"]["LicensedPlan"];
            /** @description The license's product. */
            product: components["schemas"]["LicensedProduct"];
            /** @description The project that the client named. It is not verified. */
            project?: string | null;
            /** @description The operator's reason for the revocation. */
            reason?: string | null;
            /** @description The public name. */
            session: components["schemas"]["SessionName"];
            /** @description Whether the session is live, or how it ended. */
            status: components["schemas"]["SessionStatus"];
            /**
             * @description The user's name in the operating system, on a license with units or rules, or if it could wait or named a
             *     project. It is not verified.
             */
            system_user?: string | null;
            units?: components["schemas"]["Counts"] | null;
            user?: components["schemas"]["SessionUser"] | null;
        };
        /** @description An event of the stream. */
        SessionEvent: {
            /** @description A JSON object. */
            data: string;
            /** @description `ready`, `changes` or `anew`. */
            event: string;
        };
        /** @description The data of a `changes` event. */
        SessionEvents: {
            /** @description Sessions that have ended. */
            ended: components["schemas"]["SessionName"][];
            /** @description Sessions that were granted or renewed. */
            live: components["schemas"]["Session"][];
        };
        SessionName: string;
        /** @description A session, identified by its secret id. */
        SessionRequest: {
            /** @description The `session_id` from the acquire response. */
            session_id: components["schemas"]["SessionSecret"];
        };
        /** @description The secret id of a session. Anyone who has it can renew and release the seat. */
        SessionSecret: string;
        /**
         * @description The sort fields for sessions.
         * @enum {string}
         */
        SessionSort: "granted" | "beat" | "host" | "customer";
        /**
         * @description Whether a session is live, or how it ended.
         * @enum {string}
         */
        SessionStatus: "live" | "released" | "replaced" | "expired" | "revoked" | "license_ended";
        /** @description A user who was authenticated with a token. */
        SessionUser: {
            /** @description The e-mail address in the token. */
            email?: string | null;
            /** @description The issuer of the token. */
            issuer: string;
            person?: components["schemas"]["PersonId"] | null;
            /** @description The account's id at the issuer. */
            subject: string;
        };
        /** @description The data for using a link. */
        SetUp: {
            email?: components["schemas"]["Email"] | null;
            name?: components["schemas"]["Name"] | null;
            password: components["schemas"]["NewPassword"];
            /** @description The part of the link after the `#`. */
            secret: components["schemas"]["LinkSecret"];
        };
        /** @description A set-up or invitation link. */
        SetUpLink: {
            /** @description The part of the link after the `#`. */
            secret: components["schemas"]["LinkSecret"];
        };
        /** @description A short name for tokens, commands and URLs, such as `coditect-pro`. */
        ShortName: string;
        /** @description The key of a sold license. */
        ShownKey: {
            key: string;
        };
        /** @description The settings of a plan in responses. */
        ShownSettings: components["schemas"]["PlanUnits"] & {
            activation?: components["schemas"]["ActivationSettings"] | null;
            /** @description Whether clients that choose their fingerprint get a seat. */
            allow_chosen_fingerprints: boolean;
            /**
             * Format: int32
             * @description On how many computers a system user may run at the same time. Missing for the default, 3.
             */
            computers_per_user?: number | null;
            /** @description Whether an application that has released its seat may start again without a connection. */
            offline_start: boolean;
            /** @description The kind of its seats. */
            seat: components["schemas"]["SeatKind"];
            /**
             * Format: int32
             * @description The days of updates of a new license without a subscription; `null` for all updates.
             */
            updates_days?: number | null;
        };
        /** @description Who gets links. */
        SignInLinkChange: {
            /** @description Whether the reader of a customer's address becomes its admin, if staff have made or imported it and it never had people. */
            all_customers: boolean;
        };
        /** @description Whether the sign-in with a link is on. */
        SignInLinkOptions: {
            /** @description Whether a link also opens customers without people that staff have made or imported. */
            all_customers: boolean;
            /** @description Whether customers' people can ask for a link. This needs an SMTP server. */
            by_mail: boolean;
        };
        /** @description What a link does. */
        SignInLinkPreview: {
            account: components["schemas"]["LinkCustomer"];
            email: string;
            /** @description The name of a team that has added the address without a confirmation. Signing in leaves it, and needs `leave_team`. */
            leaves_team?: string | null;
            /** @description Whether there is no account yet. `account` is then like one of `purchases`, and the buyer chooses which to open. */
            opens: boolean;
            /** @description The addresses of up to ten admins of the account, apart from this one. They would manage added purchases. */
            other_admins: string[];
            /** @description Further purchases with this address that have no account. Anybody may have made them. */
            purchases: components["schemas"]["LinkCustomer"][];
            /** @description The page to open next. */
            return_to: string;
            /** @description `false` if the person signs in with an identity provider. The link can then only add purchases. */
            signs_in: boolean;
        };
        /** @description The public data of a provider, for the sign-in page. */
        SignInProvider: {
            id: components["schemas"]["ProviderId"];
            kind: components["schemas"]["IdentityProviderKind"];
            /** @description The display name. */
            name: string;
        };
        /** @description All providers with which people can sign in. */
        SignInProviders: {
            items: components["schemas"]["SignInProvider"][];
        };
        /** @description What a link was requested for. */
        SignUp: {
            email: string;
            /** @description The page to open next. */
            return_to: string;
        };
        /** @description The ways to sign up. There are none while no plan is for sale. */
        SignUpOptions: {
            /** @description Whether sign-up with a password is on. It needs an SMTP server. */
            password: boolean;
            /** @description The providers with self-registration. Use `GET /sign-in/start` with one of them. */
            providers: components["schemas"]["SignInProvider"][];
        };
        /** @description A cluster of one node. It is healthy while its backups are current. */
        SingleServer: {
            /** @description Whether it has a good backup, and the next one is not overdue. */
            backups_current: boolean;
        };
        /** @description A customer's cluster that got a grant from this one. */
        Site: {
            /**
             * Format: int32
             * @description How many such requests were allowed.
             */
            allowed: number;
            /** @description The file of that grant. */
            file: string;
            /** @description Its last grant. */
            grant: components["schemas"]["SiteGrant"];
            /** @description Its cluster id. */
            id: string;
            /** @description What its licenses have here and lack in the grant, as sentences. */
            notices: string[];
            /** @description The last such request for each reason, the newest first. They are kept as evidence. */
            refusals: components["schemas"]["RefusedRequest"][];
            refused?: components["schemas"]["RefusedRequest"] | null;
            /** @description Whether it may fetch renewals. */
            self_renewal: boolean;
            usage?: components["schemas"]["UsageSummary"] | null;
        };
        /** @description A request, grant or usage file. */
        SiteFile: {
            /** @description The text of the file. */
            file: string;
        };
        /** @description What a vendor allows a site to hand out. */
        SiteGrant: {
            /** @description The customer's name. */
            customer: string;
            expires_at: components["schemas"]["Timestamp"];
            issued_at: components["schemas"]["Timestamp"];
            licenses: components["schemas"]["LicenseInGrant"][];
            /** @description The request that it answers. */
            request: components["schemas"]["RequestedAt"];
            /**
             * Format: int32
             * @description Increases with each grant for this site.
             */
            serial: number;
            /** @description The site's cluster id. */
            site: string;
        };
        /** @description Licenses of one plan add up at their site, which reports their usage under one of them. */
        SitePurchases: {
            reported_under?: components["schemas"]["LicenseId"] | null;
            /** @description The other licenses whose use these figures include. Their present amounts are added. Missing if there are none. */
            together_with?: components["schemas"]["LicenseId"][];
        };
        /** @description A site's request for a grant. */
        SiteRequest: {
            /** @description The site's key, which has signed the request. */
            public_key: string;
            /**
             * Format: int32
             * @description The serial of the site's installed grant; 0 without one.
             */
            serial: number;
            state: components["schemas"]["RequestedAt"];
            /** @description What the site must do before it can install a grant of this cluster. */
            warning?: string | null;
        };
        /** @description A user name or password at an SMTP server. */
        SmtpCredential: string;
        /** @description The host name or IP address of an SMTP server. */
        SmtpHost: string;
        /** @description The application in Entra ID, without its secret. */
        SmtpOAuth: {
            authority: string;
            client_id: string;
            scope: string;
            tenant: string;
        };
        /** @description The SMTP server, without its password. */
        SmtpServer: {
            ca_certificate?: string | null;
            from: string;
            host: string;
            oauth?: components["schemas"]["SmtpOAuth"] | null;
            /** Format: int32 */
            port: number;
            public_url?: string | null;
            reply_to?: string | null;
            tls: components["schemas"]["SmtpTls"];
            username?: string | null;
        };
        /**
         * @description How the connection to the SMTP server is encrypted.
         * @enum {string}
         */
        SmtpTls: "starttls" | "tls" | "none";
        /**
         * @description The current status of a license.
         * @enum {string}
         */
        Status: "active" | "suspended" | "revoked" | "expired" | "not_started";
        /** @description One check of the connection. */
        StripeCheck: {
            /** @description What was found, or what to do. */
            detail: string;
            name: string;
            ok: boolean;
        };
        /** @description What became of an event. */
        StripeEventReceipt: {
            /** @description `accepted`, `duplicate`, or `ignored` if its type cannot change a license. */
            result: string;
        };
        /** @description A price of the Stripe account. */
        StripePrice: {
            nickname?: string | null;
            plan_id?: components["schemas"]["PlanId"] | null;
            price: components["schemas"]["Price"];
            /** @description The name of its product at Stripe. */
            product_name: string;
        };
        /** @description A refusal that only the vendor can resolve. */
        StripeRefusal: {
            at: components["schemas"]["Timestamp"];
            /** @description Stripe's text. */
            reason: string;
        };
        /** @description The result of a connection test. */
        StripeTest: {
            checks: components["schemas"]["StripeCheck"][];
            /** @description Whether all checks passed. */
            ok: boolean;
        };
        /** @description What Stripe says about a subscription, and what usher made of it. */
        Subscription: {
            /** @description Whether the vendor should look at it. */
            alert: boolean;
            /**
             * Format: int64
             * @description What paying its open invoices charges, in the smallest unit of the price's currency.
             */
            amount_due: number;
            by_invoice: boolean;
            cancel_at?: components["schemas"]["Timestamp"] | null;
            /** @description When usher last saw a change. */
            changed_at: components["schemas"]["Timestamp"];
            /** @description When usher last fetched it with its invoices. */
            checked_at: components["schemas"]["Timestamp"];
            customer_id?: components["schemas"]["CustomerId"] | null;
            customer_name?: string | null;
            /** @description What the state means for the license. */
            explanation: string;
            /** @description Its id at Stripe. */
            id: string;
            license_ends_at?: components["schemas"]["Timestamp"] | null;
            license_id?: components["schemas"]["LicenseId"] | null;
            paid_until?: components["schemas"]["Timestamp"] | null;
            period_end?: components["schemas"]["Timestamp"] | null;
            plan_id?: components["schemas"]["PlanId"] | null;
            price?: components["schemas"]["Price"] | null;
            /** Format: int32 */
            seats: number;
            state: components["schemas"]["SubscriptionState"];
            /** @description Its status at Stripe. */
            status: string;
        };
        /** @description A change that was previewed. */
        SubscriptionChange: {
            price?: components["schemas"]["Handle"] | null;
            /**
             * Format: int64
             * @description From the preview.
             */
            proration_date: number;
            /** Format: int32 */
            seats?: number | null;
        };
        /** @description The result of a change. */
        SubscriptionChanged: {
            /** @description False if the payment failed. The old seats and plan stay until it succeeds. */
            applied: boolean;
            billing: components["schemas"]["LicenseBilling"];
            /** @description Where a failed payment can be completed. */
            payment_url?: string | null;
        };
        /** @description The subscriptions in one state. */
        SubscriptionCount: {
            /** Format: int64 */
            seats: number;
            state: components["schemas"]["SubscriptionState"];
            /** Format: int64 */
            subscriptions: number;
        };
        /**
         * @description What usher makes of a subscription.
         * @enum {string}
         */
        SubscriptionState: "waiting" | "trial" | "active" | "invoice_open" | "payment_failed" | "canceling" | "paused" | "disputed" | "refunded" | "unpaid" | "ended" | "unmapped_price" | "unknown_customer" | "unsupported";
        /** @description A subscription after a change. */
        SubscriptionStep: {
            /** @description When usher saw it. */
            at: components["schemas"]["Timestamp"];
            license_ends_at?: components["schemas"]["Timestamp"] | null;
            /** Format: int32 */
            seats: number;
            state: components["schemas"]["SubscriptionState"];
            /** @description The status at Stripe. */
            status: string;
        };
        /** @description The hash of a complete subtree of the RFC 6962 tree whose records were deleted. */
        Subtree: {
            /** @description The hash, in hexadecimal. */
            hash: string;
            /**
             * Format: int64
             * @description The index of its first record.
             */
            index: number;
            /**
             * Format: int64
             * @description The number of its records: a power of two.
             */
            leaves: number;
        };
        /** @description An overview of all licenses. */
        Summary: {
            /** @description The totals of all products. */
            all: components["schemas"]["Figures"];
            /** @description The time on the cluster clock. */
            at: components["schemas"]["Timestamp"];
            counted_from?: components["schemas"]["Timestamp"] | null;
            /** @description Active licenses that expire soon, except those that a subscription renews. */
            ending: components["schemas"]["Ending"];
            /** @description The figures of each product with licenses. */
            products: components["schemas"]["ProductFigures"][];
            refusals: components["schemas"]["Refusals"];
            /** @description Active licenses whose updates end soon. */
            updates_ending: components["schemas"]["Ending"];
        };
        /** @description The support contact: an e-mail address or an `https://` URL. */
        Support: string;
        /** @description A person who manages a customer's team. */
        TeamAdmin: {
            email: string;
            name: string;
        };
        /**
         * @description When a term starts.
         * @enum {string}
         */
        TermFrom: "start" | "first_use";
        /** @description The terms of a plan. */
        Terms: {
            /** @description The entitlements of licenses with this plan. A license can override each by name. */
            entitlements: components["schemas"]["Entitlements"];
            /**
             * Format: int32
             * @description The maximum number of disconnected clients in offline grace in addition to the seats. `null` means no limit,
             *     or one for each seat of a `reserved` plan.
             */
            ghosts_max?: number | null;
            /**
             * Format: int64
             * @description How long a disconnected client may continue. Ignored in `strict` mode.
             */
            grace_seconds: number;
            /**
             * Format: int64
             * @description How often a client should send a heartbeat.
             */
            heartbeat_seconds: number;
            /** @description What a seat is counted for. */
            holder: components["schemas"]["Holder"];
            /** @description What happens while a client is disconnected. */
            offline: components["schemas"]["OfflineModeName"];
            /**
             * Format: int32
             * @description Seats that may be used in addition to the license's seats.
             */
            overage_max: number;
            /**
             * Format: int32
             * @description Seats of a license that does not set its own number.
             */
            seats: number;
            /**
             * Format: int32
             * @description The maximum number of live sessions per holder.
             */
            sessions_per_holder_max: number;
            /**
             * Format: int64
             * @description How long a session lasts without a heartbeat.
             */
            ttl_seconds: number;
        };
        /** @description Licenses that were bought in Stripe's test mode. */
        TestLicenses: {
            licenses: components["schemas"]["LicenseId"][];
        };
        /** @description A test mail. */
        TestMail: {
            kind?: components["schemas"]["MailKind"] | null;
            to: components["schemas"]["Email"];
        };
        /**
         * @description The state of a ticket.
         * @enum {string}
         */
        TicketState: "waiting" | "saving" | "ready" | "missed";
        /**
         * Format: date-time
         * @example 2026-11-22T10:00:00.000Z
         */
        Timestamp: string;
        /** @description An API token, without its secret. */
        Token: {
            created_at: components["schemas"]["Timestamp"];
            /** @description The id of the person or token that created it, or `system`. `null` for tokens from before this was recorded. */
            created_by?: string | null;
            customer?: components["schemas"]["CustomerId"] | null;
            expires_at?: components["schemas"]["Timestamp"] | null;
            id: components["schemas"]["ApiTokenId"];
            /** @description The display name. */
            name: string;
            revoked_at?: components["schemas"]["Timestamp"] | null;
            scope: components["schemas"]["Scope"];
            used_at?: components["schemas"]["Timestamp"] | null;
        };
        /** @description An API token with its secret. The secret is shown only once. */
        TokenWithSecret: components["schemas"]["Token"] & {
            /**
             * @description The complete token. Send it as `Authorization: Bearer …`. It is not stored and cannot be shown again, except
             *     when this same call is repeated.
             */
            token: string;
        };
        /** @description The sum of what several licenses count of one thing. */
        Total: {
            /**
             * Format: int64
             * @description What the licenses without a limit have taken, beside `used`.
             */
            beyond: number;
            /** @description The kind whose seats these are, or `units`. */
            kind: components["schemas"]["LicenseKind"];
            /**
             * Format: int64
             * @description The sum of the licenses that have a limit; `null` if none has one.
             */
            limit?: number | null;
            /** @description All of this for people, such as `7 of 15 seats, and 2 without a limit`. */
            text: string;
            /** @description As in a license's `count`. */
            unit: string;
            /**
             * Format: int64
             * @description What is taken of `limit`. Without one, all that is taken.
             */
            used: number;
        };
        /**
         * @description The set-up of a second factor, in two calls. The first, with only the password, returns a secret for the
         *     authenticator app. The second, with that secret and a code from the app, enables it.
         */
        TotpChange: {
            code?: components["schemas"]["TotpCode"] | null;
            password: components["schemas"]["Password"];
            secret?: components["schemas"]["TotpSecret"] | null;
        };
        /**
         * Format: password
         * @description A code from an authenticator app.
         */
        TotpCode: string;
        /**
         * Format: password
         * @description The secret of a second factor, in base32.
         */
        TotpSecret: string;
        /** @description The state of the set-up of a second factor. */
        TotpSetup: {
            /** @description Whether the second factor is enabled. */
            enabled: boolean;
            /** @description The secret for the authenticator app. It is only stored after a code has confirmed it, and cannot be read again. */
            secret?: string | null;
            /** @description The secret as an `otpauth://` URI, for a QR code. */
            uri?: string | null;
        };
        /** @description The target of a leadership transfer. */
        Transfer: {
            /**
             * Format: int64
             * @description The number of the new leader. Default: the most up-to-date voter.
             */
            to?: number | null;
        };
        /** @description The rules for an options file. Save them with `combine`. */
        TranslatedRules: {
            groups: components["schemas"]["RuleGroup"][];
            /** @description The number of lines that no rule can express. */
            left_out: number;
            /** @description At most 500, those for lines that are left out first. */
            notes: components["schemas"]["LineNote"][];
            rules: components["schemas"]["Rule"][];
        };
        /** @description A new end for one machine's trial. */
        TrialExtension: {
            activation: components["schemas"]["ActivationId"];
            /** @description A date without a time means its last moment in the vendor's time zone. */
            ends_at: components["schemas"]["Timestamp"];
        };
        /** @description All trials so far: the trial licenses of customers, and the computers that trials without an account remember. */
        TrialFigures: {
            /**
             * Format: int64
             * @description The customer has paid for the product, or the computer has used a new license that is not free.
             */
            converted: number;
            /**
             * Format: int64
             * @description Those that have not ended, without the licenses of customers who have paid.
             */
            running: number;
            /** Format: int64 */
            started: number;
        };
        /** @description The totals of one license in a usage report. */
        TrueUp: {
            /** @description The number of hours whose peak exceeded the seats. */
            hours_over: number;
            /** @description The vendor's id of the license. */
            id: string;
            /**
             * Format: int32
             * @description The most seats in use at the same time.
             */
            peak: number;
            /**
             * Format: int64
             * @description The number of refused acquires.
             */
            refused: number;
            /**
             * Format: int32
             * @description The granted seats, without overage, in the hour with the most overuse, or else in that of the peak.
             */
            seats: number;
            /**
             * Format: int32
             * @description How far the peak exceeded the seats.
             */
            seats_over: number;
            /**
             * Format: int64
             * @description The number of sessions that began.
             */
            sessions: number;
            /** @description The most of each unit that was in use at the same time. Missing if the report has none. */
            unit_peaks?: {
                [key: string]: number;
            };
        };
        /** @description The use of a unit in some time. */
        UnitFigures: {
            /**
             * Format: int32
             * @description The amount at the end of that time; `null` if it is not known.
             */
            amount?: number | null;
            /**
             * Format: double
             * @description Their average use, weighted by time.
             */
            mean: number;
            /**
             * Format: int64
             * @description The most that sessions and loans held at any moment.
             */
            peak: number;
            /**
             * Format: int64
             * @description Refusals because not enough of it was free; repeated attempts count once.
             */
            refusals: number;
        };
        /** @description The seats or a unit of a license, now. */
        UnitLevel: {
            /** @description The additions that have not ended, the oldest first. */
            additions: components["schemas"]["Addition"][];
            /**
             * Format: int32
             * @description All that the license has, with its additions.
             */
            amount: number;
            counting: components["schemas"]["Counting"];
            /**
             * Format: int32
             * @description What a request without a reservation can get.
             */
            free: number;
            /**
             * Format: int32
             * @description What sessions and loans hold, and for units also ghosts.
             */
            in_use: number;
            /** @description `true` if only this license has the unit. Missing otherwise. */
            only_here?: boolean | null;
            /**
             * Format: int32
             * @description The license's own amount; `null` if the plan's applies.
             */
            own?: number | null;
            /**
             * Format: int32
             * @description The license's own amount, or else its plan's.
             */
            regular: number;
            /**
             * Format: int32
             * @description The unused part of reservations.
             */
            reserved: number;
            /**
             * Format: int32
             * @description What is set aside or saved for the queue.
             */
            set_aside: number;
            /** @description The unit's name, or `seats`. */
            unit: string;
        };
        /** @description The name of a unit or of a counted feature, such as `cores`. Case is ignored. */
        UnitName: string;
        /** @description The unit of a refusal, or the seats, now. */
        UnitNow: {
            /**
             * Format: int32
             * @description What a request without a reservation can get.
             */
            free: number;
            /** Format: int32 */
            in_use: number;
            /**
             * Format: int32
             * @description The license's amount.
             */
            limit: number;
        };
        /** @description The use of a unit on one day. */
        UnitOnDay: components["schemas"]["UnitFigures"] & {
            /** Format: date */
            day: string;
        };
        UnitStep: number;
        /** @description The use of a license's units. */
        UnitUsage: components["schemas"]["AboutFigure"] & {
            /** @description The units, by name. */
            items: components["schemas"]["UsageOfUnit"][];
        };
        /** @description What a renewal of updates would cost and give now. */
        UpdatesRenewal: {
            /**
             * Format: int32
             * @description How many times the renewal price is charged.
             */
            quantity: number;
            updates_until: components["schemas"]["Timestamp"];
        };
        /** @description The price of an upgrade. */
        UpgradePrice: {
            from_plan: components["schemas"]["PlanId"];
            price: components["schemas"]["Price"];
        };
        /** @description The progress of an upgrade. */
        UpgradeView: {
            /**
             * Format: int32
             * @description The cluster version: it selects the commands and rules in use. Every node must support it.
             */
            cluster_version: number;
            /** @description Whether the cluster uses the target version. */
            finished: boolean;
            finishes_at?: components["schemas"]["Timestamp"] | null;
            /** @description The names of the nodes whose setting `upgrade.finish` is `manual`, while the upgrade is not finished. */
            held_by: string[];
            /** @description Every node that was not removed. */
            nodes: components["schemas"]["NodeUpgrade"][];
            /**
             * Format: int32
             * @description The newest cluster version that every node supports; `null` while a node does not respond.
             */
            supported_by_all?: number | null;
            /**
             * Format: int32
             * @description The cluster version after the upgrade: the newest one that the responding node supports.
             */
            target_version: number;
            /** @description What to do before the upgrade can be finished, one sentence for each node. */
            waiting_for: string[];
        };
        /** @description The usage of a license in one hour. */
        UsageHour: {
            /**
             * Format: int64
             * @description The number of sessions that expired without a heartbeat.
             */
            expiries: number;
            /**
             * Format: int64
             * @description The number of granted sessions.
             */
            grants: number;
            /** @description The start of the hour. */
            hour: components["schemas"]["Timestamp"];
            /** @description Whether the hour is still in progress, so that the numbers can increase. */
            open: boolean;
            /**
             * Format: int32
             * @description The maximum number of seats in use at the same time.
             */
            peak: number;
            /** @description The number of recorded refusals, by reason. */
            refusals: {
                [key: string]: number;
            };
            /** @description The number of further refusals that were only counted, by reason. */
            refusals_counted: {
                [key: string]: number;
            };
            /**
             * Format: int64
             * @description The number of released sessions.
             */
            releases: number;
            /**
             * Format: int64
             * @description The number of renewals: heartbeats, and repeated acquires.
             */
            renewals: number;
        };
        /** @description The use of one unit in the whole period, and on each day. */
        UsageOfUnit: components["schemas"]["UnitFigures"] & {
            days: components["schemas"]["UnitOnDay"][];
            unit: string;
        };
        /** @description A usage report. */
        UsageReport: {
            /** @description The text of the signed file. It has these totals for each hour, and no names. */
            file: string;
            usage: components["schemas"]["UsageSummary"];
        };
        /** @description The totals of a usage report. */
        UsageSummary: {
            from: components["schemas"]["Timestamp"];
            licenses: components["schemas"]["TrueUp"][];
            to: components["schemas"]["Timestamp"];
        };
        UserToken: string;
        /**
         * @description The zone in which a date begins and ends: the start and end of a license, and the end of extra seats, of a previous
         *     key and of a trial. Times without an offset, and `updates_until`, are always in UTC.
         */
        VendorTimeZone: {
            /**
             * @description A name of the IANA database. The default is `UTC`.
             * @example America/Los_Angeles
             */
            time_zone: string;
        };
        /**
         * @description The result of a forecast.
         * @enum {string}
         */
        Verdict: "too_little_data" | "reached" | "expected" | "not_within_a_year";
        /**
         * Format: password
         * @description A PKCE code verifier (RFC 7636).
         */
        Verifier: string;
        /** @description A version of an application. */
        VersionInUse: {
            /** @description The application, as reported by the client. */
            app?: string | null;
            /**
             * Format: int64
             * @description Holders.
             */
            holders: number;
            /** @description The SDK and its version. */
            sdk?: string | null;
            /**
             * Format: int64
             * @description Live sessions.
             */
            sessions: number;
            /** @description Its version. */
            version?: string | null;
        };
        /** @description The versions of the application that hold seats. */
        Versions: {
            /** @description The time on the cluster clock. */
            at: components["schemas"]["Timestamp"];
            /** @description The versions, most used first. Beyond 200 different ones, the rest count as one without a name. */
            items: components["schemas"]["VersionInUse"][];
            license: components["schemas"]["LicenseId"];
        };
        /** @description From this number of seats, every seat costs this amount. */
        VolumeAmount: {
            /** Format: int32 */
            from_seats: number;
            /** Format: int32 */
            unit_amount: number;
        };
        /** @description Some waits, however they ended. The times are rounded up to seconds, and `null` if there were no waits. */
        WaitFigures: {
            /** @description Those whose client gave up or stopped asking. */
            gave_up: number;
            /** Format: int64 */
            longest_seconds?: number | null;
            /** Format: int64 */
            median_seconds?: number | null;
            /**
             * Format: int64
             * @description 95 % of the waits were not longer than this.
             */
            p95_seconds?: number | null;
            /** @description Those that were refused after a change of the license. All others got their session. */
            refused: number;
            /** @description Their number. */
            waits: number;
        };
        /** @description A ticket to wait for. */
        WaitRequest: {
            /**
             * Format: int32
             * @description The last position that the client has seen. The call also ends soon after it changes.
             */
            position?: number | null;
            /**
             * Format: int64
             * @description The longest time to wait. Default: 20.
             */
            seconds?: number | null;
            /** @description The `ticket` from the acquire response. */
            ticket: components["schemas"]["SessionSecret"];
        };
        /** @description The queues of a node. */
        Waiting: {
            heartbeats: number;
            proposals: number;
        };
        /** @description The waits that ended in a period. */
        WaitingTimes: components["schemas"]["AboutFigure"] & components["schemas"]["WaitFigures"] & {
            /** @description The days, in order. */
            days: components["schemas"]["WaitsOnDay"][];
        };
        /** @description What stops a ticket. */
        WaitsFor: {
            /**
             * Format: int32
             * @description The position of the rule whose maximum is reached; `null` if not enough is free.
             */
            rule?: number | null;
            /** @description A unit, or `seats`. */
            unit: string;
        };
        /** @description The waits that ended on one day. */
        WaitsOnDay: components["schemas"]["WaitFigures"] & {
            /** Format: date */
            day: string;
        };
        /** @description An `https://` URL. */
        WebAddress: string;
        /** @description An endpoint that receives events. */
        Webhook: {
            created_at: components["schemas"]["Timestamp"];
            disabled?: components["schemas"]["DisabledReason"] | null;
            /** @description The types that it receives; all if empty. */
            events: components["schemas"]["WebhookEventType"][];
            failing_since?: components["schemas"]["Timestamp"] | null;
            id: components["schemas"]["DocumentId"];
            previous_secret_until?: components["schemas"]["Timestamp"] | null;
            /** @description The signing secret. Only present when it was just created or rotated. */
            secret?: string | null;
            /** @description Only owners see the path and the query, which may contain a secret. */
            url: string;
            /**
             * Format: int32
             * @description Increases with every change. Also sent as `ETag`.
             */
            version: number;
        };
        /** @description One call of an endpoint. */
        WebhookAttempt: {
            at: components["schemas"]["Timestamp"];
            /** @description The first 300 characters of the response, or why there was none. */
            detail: string;
            /**
             * Format: int32
             * @description The HTTP status; `null` if there was no response.
             */
            status?: number | null;
        };
        /** @description Changes to an endpoint. Missing members are not changed. */
        WebhookChange: {
            /** @description Events for a disabled endpoint are recorded as failed, and can be replayed. */
            enabled?: boolean;
            /** @description The types to receive; all if empty. */
            events?: components["schemas"]["WebhookEventType"][];
            url?: components["schemas"]["HttpUrl"] | null;
        };
        /** @description One event for one endpoint. */
        WebhookDelivery: {
            /** @description The last ten attempts, the newest first. */
            attempts: components["schemas"]["WebhookAttempt"][];
            /** @description When the event happened. */
            created_at: components["schemas"]["Timestamp"];
            event: components["schemas"]["WebhookEventType"];
            /** @description The header `webhook-id`. */
            event_id: string;
            id: components["schemas"]["DocumentId"];
            next_attempt_at?: components["schemas"]["Timestamp"] | null;
            /** @description The body of the request. */
            payload: string;
            state: components["schemas"]["DeliveryState"];
            webhook: components["schemas"]["DocumentId"];
        };
        /**
         * @description The type of an event.
         * @enum {string}
         */
        WebhookEventType: "license.created" | "license.updated" | "license.suspended" | "license.reinstated" | "license.revoked" | "license.expiring_soon" | "license.expired" | "license.seat_limit_reached" | "customer.created" | "customer.updated" | "subscription.created" | "subscription.updated" | "subscription.payment_failed" | "subscription.cancelled" | "subscription.ended" | "ping" | "activation.created" | "activation.ended" | "license.unit_limit_reached" | "seat.assigned" | "seat.unassigned" | "payment.succeeded" | "payment.refunded";
        /** @description The events to send again. */
        WebhookReplay: {
            /** @description Whether events that were delivered are sent again too. Default: false. */
            include_delivered?: boolean;
            /** @description The time of the first event. */
            since: components["schemas"]["Timestamp"];
        };
        /** @description The result of a replay. */
        WebhookReplayed: {
            /** @description The number of deliveries that were queued. */
            queued: number;
        };
        /** @description All endpoints. */
        Webhooks: {
            items: components["schemas"]["Webhook"][];
        };
        /** @description The effect of more seats. */
        WhatIf: components["schemas"]["AboutFigure"] & {
            /** @description The source of this assumption. */
            hold_is: components["schemas"]["HoldIs"];
            /**
             * Format: int64
             * @description How long a refused user is assumed to have kept a seat.
             */
            hold_seconds: number;
            /** @description A row for each number of additional seats. */
            items: components["schemas"]["WithMore"][];
            /**
             * Format: int64
             * @description Refusals because no seat, or not enough of the unit, was free; repeated attempts count once.
             */
            refusals: number;
            /** @description The unit that is added. Missing for seats. */
            unit?: string | null;
            /**
             * Format: int64
             * @description Requests that waited in the queue for the same reason. Missing if there were none.
             */
            waits?: number | null;
        };
        /** @description The addition to end. */
        WhichAddition: {
            /** @description Its id. */
            id: components["schemas"]["Handle"];
        };
        /** @description The ticket to end. */
        WhichTicket: {
            /** @description Its id in the queue. */
            id: components["schemas"]["Handle"];
        };
        /** @description The effect of a number of additional seats. */
        WithMore: {
            /**
             * Format: int64
             * @description Refusals that would have been avoided.
             */
            avoided: number;
            /**
             * Format: int64
             * @description Refusals that would have remained.
             */
            left: number;
            /**
             * Format: int32
             * @description Additional seats, or the additional amount of the unit.
             */
            seats: number;
            /**
             * Format: int64
             * @description Waits that would have been avoided. Missing if there were no waits.
             */
            waits_avoided?: number | null;
        };
    };
    responses: {
        /** @description `ACTIVATION_ENDED` */
        ACTIVATION_ENDED: {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `CONFLICT` */
        CONFLICT: {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `CONFLICT`, `ALREADY_EXISTS`, `REQUEST_ID_REUSED`, `REQUEST_TOO_LATE` */
        "CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE": {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `CONFLICT`, `ALREADY_EXISTS`, `REQUEST_ID_REUSED`, `REQUEST_TOO_LATE`, `STRIPE_REFUSED` */
        "CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE-STRIPE_REFUSED": {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `CONFLICT`, `ALREADY_EXISTS`, `REQUEST_TOO_LATE` */
        "CONFLICT-ALREADY_EXISTS-REQUEST_TOO_LATE": {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `CONFLICT`, `REQUEST_ID_REUSED`, `REQUEST_TOO_LATE` */
        "CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE": {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `CONFLICT`, `REQUEST_TOO_LATE` */
        "CONFLICT-REQUEST_TOO_LATE": {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `CONFLICT`, `STRIPE_REFUSED` */
        "CONFLICT-STRIPE_REFUSED": {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `FORBIDDEN` */
        FORBIDDEN: {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `FORBIDDEN`, `DENIED_BY_RULE`, `USE_TOO_LARGE`, `LICENSE_EXPIRED`, `LICENSE_NOT_STARTED`, `LICENSE_SUSPENDED`, `LICENSE_REVOKED` */
        "FORBIDDEN-DENIED_BY_RULE-USE_TOO_LARGE-LICENSE_EXPIRED-LICENSE_NOT_STARTED-LICENSE_SUSPENDED-LICENSE_REVOKED": {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `FORBIDDEN`, `DENIED_BY_RULE`, `USE_TOO_LARGE`, `USE_REQUIRED`, `SEAT_NOT_ASSIGNED`, `LICENSE_EXPIRED`, `LICENSE_NOT_STARTED`, `LICENSE_SUSPENDED`, `LICENSE_REVOKED`, `UPDATES_ENDED`, `WRONG_PRODUCT`, `FINGERPRINT_NOT_ALLOWED` */
        "FORBIDDEN-DENIED_BY_RULE-USE_TOO_LARGE-USE_REQUIRED-SEAT_NOT_ASSIGNED-LICENSE_EXPIRED-LICENSE_NOT_STARTED-LICENSE_SUSPENDED-LICENSE_REVOKED-UPDATES_ENDED-WRONG_PRODUCT-FINGERPRINT_NOT_ALLOWED": {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `FORBIDDEN`, `LICENSE_EXPIRED`, `LICENSE_NOT_STARTED`, `LICENSE_SUSPENDED`, `LICENSE_REVOKED`, `FINGERPRINT_NOT_ALLOWED` */
        "FORBIDDEN-LICENSE_EXPIRED-LICENSE_NOT_STARTED-LICENSE_SUSPENDED-LICENSE_REVOKED-FINGERPRINT_NOT_ALLOWED": {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `FORBIDDEN`, `LICENSE_REVOKED` */
        "FORBIDDEN-LICENSE_REVOKED": {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `INTERNAL` */
        INTERNAL: {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `INVALID_REQUEST` */
        INVALID_REQUEST: {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `INVITATION_INVALID` */
        INVITATION_INVALID: {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `LICENSE_EXPIRED`, `LICENSE_NOT_STARTED`, `LICENSE_SUSPENDED`, `LICENSE_REVOKED` */
        "LICENSE_EXPIRED-LICENSE_NOT_STARTED-LICENSE_SUSPENDED-LICENSE_REVOKED": {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `LICENSE_NOT_FOUND` */
        LICENSE_NOT_FOUND: {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `LICENSE_NOT_FOUND`, `NOT_FOUND` */
        "LICENSE_NOT_FOUND-NOT_FOUND": {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `MOVES_USED_UP` */
        MOVES_USED_UP: {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `MOVES_USED_UP`, `CONFLICT`, `REQUEST_ID_REUSED`, `REQUEST_TOO_LATE` */
        "MOVES_USED_UP-CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE": {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `NOT_FOUND` */
        NOT_FOUND: {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `NO_LEADER`, `OVERLOADED`, `MEMORY_FULL`, `NODE_SEALED` */
        "NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED": {
            headers: {
                /** @description Seconds to wait before a retry. */
                "Retry-After"?: number;
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `NO_LEADER`, `OVERLOADED`, `MEMORY_FULL`, `NODE_SEALED`, `CERTIFICATE_EXPIRED` */
        "NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED-CERTIFICATE_EXPIRED": {
            headers: {
                /** @description Seconds to wait before a retry. */
                "Retry-After"?: number;
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `NO_LEADER`, `OVERLOADED`, `MEMORY_FULL`, `NODE_SEALED`, `CERTIFICATE_EXPIRED`, `RECENTLY_RESTORED` */
        "NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED-CERTIFICATE_EXPIRED-RECENTLY_RESTORED": {
            headers: {
                /** @description Seconds to wait before a retry. */
                "Retry-After"?: number;
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `NO_LEADER`, `OVERLOADED`, `MEMORY_FULL`, `NODE_SEALED`, `NO_LICENSES_YET` */
        "NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED-NO_LICENSES_YET": {
            headers: {
                /** @description Seconds to wait before a retry. */
                "Retry-After"?: number;
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `NO_LEADER`, `OVERLOADED`, `MEMORY_FULL`, `NODE_SEALED`, `PROVIDER_UNAVAILABLE`, `CERTIFICATE_EXPIRED`, `RECENTLY_RESTORED`, `NO_LICENSES_YET` */
        "NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED-PROVIDER_UNAVAILABLE-CERTIFICATE_EXPIRED-RECENTLY_RESTORED-NO_LICENSES_YET": {
            headers: {
                /** @description Seconds to wait before a retry. */
                "Retry-After"?: number;
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `NO_LEADER`, `OVERLOADED`, `MEMORY_FULL`, `NODE_SEALED`, `STRIPE_UNAVAILABLE` */
        "NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED-STRIPE_UNAVAILABLE": {
            headers: {
                /** @description Seconds to wait before a retry. */
                "Retry-After"?: number;
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `NO_LEADER`, `OVERLOADED`, `NODE_SEALED` */
        "NO_LEADER-OVERLOADED-NODE_SEALED": {
            headers: {
                /** @description Seconds to wait before a retry. */
                "Retry-After"?: number;
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `NO_LEADER`, `OVERLOADED`, `NODE_SEALED`, `NO_LICENSES_YET` */
        "NO_LEADER-OVERLOADED-NODE_SEALED-NO_LICENSES_YET": {
            headers: {
                /** @description Seconds to wait before a retry. */
                "Retry-After"?: number;
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `NO_LEADER`, `OVERLOADED`, `NODE_SEALED`, `STRIPE_UNAVAILABLE` */
        "NO_LEADER-OVERLOADED-NODE_SEALED-STRIPE_UNAVAILABLE": {
            headers: {
                /** @description Seconds to wait before a retry. */
                "Retry-After"?: number;
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `OUTCOME_UNKNOWN` */
        OUTCOME_UNKNOWN: {
            headers: {
                /** @description Seconds to wait before a retry. */
                "Retry-After"?: number;
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `RATE_LIMITED` */
        RATE_LIMITED: {
            headers: {
                /** @description Seconds to wait before a retry. */
                "Retry-After"?: number;
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `REQUEST_TOO_LATE` */
        REQUEST_TOO_LATE: {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `SEATS_ALL_ASSIGNED`, `CONFLICT`, `ALREADY_EXISTS`, `REQUEST_ID_REUSED`, `REQUEST_TOO_LATE` */
        "SEATS_ALL_ASSIGNED-CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE": {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `SEAT_LIMIT_REACHED` */
        SEAT_LIMIT_REACHED: {
            headers: {
                /** @description Seconds to wait before a retry. */
                "Retry-After"?: number;
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `SEAT_LIMIT_REACHED`, `CONFLICT`, `REQUEST_ID_REUSED`, `REQUEST_TOO_LATE` */
        "SEAT_LIMIT_REACHED-CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE": {
            headers: {
                /** @description Seconds to wait before a retry. */
                "Retry-After"?: number;
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `SEAT_LIMIT_REACHED`, `GHOST_LIMIT_REACHED`, `HOLDER_LIMIT_REACHED`, `UNIT_LIMIT_REACHED`, `RULE_LIMIT_REACHED`, `CONFLICT`, `REQUEST_ID_REUSED`, `REQUEST_TOO_LATE` */
        "SEAT_LIMIT_REACHED-GHOST_LIMIT_REACHED-HOLDER_LIMIT_REACHED-UNIT_LIMIT_REACHED-RULE_LIMIT_REACHED-CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE": {
            headers: {
                /** @description Seconds to wait before a retry. */
                "Retry-After"?: number;
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `SEAT_LIMIT_REACHED`, `GHOST_LIMIT_REACHED`, `HOLDER_LIMIT_REACHED`, `UNIT_LIMIT_REACHED`, `RULE_LIMIT_REACHED`, `QUEUE_FULL`, `MOVES_USED_UP`, `REQUEST_ID_REUSED`, `REQUEST_TOO_LATE` */
        "SEAT_LIMIT_REACHED-GHOST_LIMIT_REACHED-HOLDER_LIMIT_REACHED-UNIT_LIMIT_REACHED-RULE_LIMIT_REACHED-QUEUE_FULL-MOVES_USED_UP-REQUEST_ID_REUSED-REQUEST_TOO_LATE": {
            headers: {
                /** @description Seconds to wait before a retry. */
                "Retry-After"?: number;
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `SESSION_EXPIRED`, `SESSION_REVOKED`, `SESSION_RELEASED` */
        "SESSION_EXPIRED-SESSION_REVOKED-SESSION_RELEASED": {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `SESSION_NOT_FOUND` */
        SESSION_NOT_FOUND: {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `SIGN_IN_REFUSED`, `TOTP_REQUIRED` */
        "SIGN_IN_REFUSED-TOTP_REQUIRED": {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `STRIPE_REFUSED` */
        STRIPE_REFUSED: {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `TOKEN_INVALID` */
        TOKEN_INVALID: {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `TOKEN_INVALID`, `USER_REQUIRED` */
        "TOKEN_INVALID-USER_REQUIRED": {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
        /** @description `UNAUTHENTICATED` */
        UNAUTHENTICATED: {
            headers: {
                [name: string]: unknown;
            };
            content: {
                "application/problem+json": components["schemas"]["Problem"];
            };
        };
    };
    parameters: never;
    requestBodies: never;
    headers: never;
    pathItems: never;
}
export type $defs = Record<string, never>;
export interface operations {
    find_activations: {
        parameters: {
            query?: {
                /** @description The maximum number of items per page. */
                limit?: components["schemas"]["Limit"];
                /** @description The `next_cursor` of the previous page. */
                cursor?: string;
                /** @description Only machines whose name contains this text, or the one with this id. */
                search?: components["schemas"]["Search"];
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of machines, by license. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Page_FoundMachine"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    check_permit: {
        parameters: {
            query?: never;
            header: {
                /** @description The hashes of the machine's three parts, or `chosen`. */
                "Usher-Hardware": string;
                /** @description Up to four hashes for each part, as for the acquire. */
                "Usher-Hardware-Candidates"?: string;
                /** @description Random digits that the new permit repeats as `non`. */
                "Usher-Nonce"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["PermitRequest"];
            };
        };
        responses: {
            /** @description A new permit. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Permit"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["TOKEN_INVALID"];
            403: components["responses"]["LICENSE_EXPIRED-LICENSE_NOT_STARTED-LICENSE_SUSPENDED-LICENSE_REVOKED"];
            404: components["responses"]["LICENSE_NOT_FOUND-NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["SEAT_LIMIT_REACHED"];
            410: components["responses"]["ACTIVATION_ENDED"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED-CERTIFICATE_EXPIRED-RECENTLY_RESTORED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    deactivate_own_machine: {
        parameters: {
            query?: never;
            header: {
                /** @description The hashes of the machine's three parts, or `chosen`. */
                "Usher-Hardware": string;
                /** @description Up to four hashes for each part, as for the acquire. */
                "Usher-Hardware-Candidates"?: string;
                /** @description Random digits that the new permit repeats as `non`. */
                "Usher-Nonce"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["PermitRequest"];
            };
        };
        responses: {
            /** @description The machine holds no seat. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Deactivated"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["TOKEN_INVALID"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["MOVES_USED_UP"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    list_machines: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["MachinesRequest"];
            };
        };
        responses: {
            /** @description The machines. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Machines"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            403: components["responses"]["FORBIDDEN-LICENSE_REVOKED"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED-NO_LICENSES_YET"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    list_audit: {
        parameters: {
            query?: {
                /** @description The maximum number of records per page. */
                limit?: components["schemas"]["Limit"];
                /** @description Only records after this `index`. Default: from the beginning. */
                after?: components["schemas"]["RecordIndex"];
                /** @description Only records before this `index`. Default: up to the end. */
                before?: components["schemas"]["RecordIndex"];
                /** @description Whether the oldest or the newest records come first. */
                order?: components["schemas"]["Order"];
                /** @description Only this type of event. */
                event?: components["schemas"]["EventKind"];
                /** @description Only records of this command, such as `create_license`. */
                command?: components["schemas"]["Handle"];
                /** @description Only actions of this actor: the id of a person or an API token, `client` or `system`. */
                actor?: components["schemas"]["Handle"];
                /**
                 * @description Only records about the object with this id: a license, session, holder, or a changed object. The id of a
                 *     customer includes the customer's licenses.
                 */
                about?: components["schemas"]["Handle"];
                /** @description Only records at or after this time. */
                from?: components["schemas"]["Timestamp"];
                /** @description Only records before this time. */
                to?: components["schemas"]["Timestamp"];
                /** @description Whether sign-ins and sign-outs are included. */
                sign_ins?: boolean;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of records. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AuditPage"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    create_audit_checkpoint: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The checkpoint. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AuditCheckpoint"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    export_audit: {
        parameters: {
            query: {
                /** @description 0 for the first page, then the `next` of the previous page. */
                start: components["schemas"]["RecordIndex"];
                /** @description The `size` of the export's checkpoint. */
                size: components["schemas"]["RecordIndex"];
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The page. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["AuditExportPage"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            409: components["responses"]["CONFLICT"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    adopt_subscriptions: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["AdoptionRequest"];
            };
        };
        responses: {
            /** @description A page of subscriptions. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Page_Adoption"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND-NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE-STRIPE_REFUSED"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED-STRIPE_UNAVAILABLE"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    get_sales_figures: {
        parameters: {
            query?: {
                /** @description A time in the last 400 days; for any other, the nearest of them is used. Default: now. */
                at?: components["schemas"]["Timestamp"];
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The figures. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SalesFigures"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND-NOT_FOUND"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE-STRIPE_REFUSED"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED-STRIPE_UNAVAILABLE"];
        };
    };
    list_payments: {
        parameters: {
            query?: {
                /** @description The maximum number of items. */
                limit?: components["schemas"]["Limit"];
                /** @description The `next_cursor` of the previous page. */
                cursor?: string;
                /** @description Only the payments of this customer. */
                customer?: components["schemas"]["CustomerId"];
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of payments. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Page_Payment"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    get_payment_receipt: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The payment's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The links. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["PaymentReceipt"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            409: components["responses"]["CONFLICT-STRIPE_REFUSED"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED-STRIPE_UNAVAILABLE"];
        };
    };
    open_billing_portal: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["BillingPortalRequest"];
            };
        };
        responses: {
            /** @description The portal's address. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["BillingPortal"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND-NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE-STRIPE_REFUSED"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED-STRIPE_UNAVAILABLE"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    list_prices: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The prices. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Page_StripePrice"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND-NOT_FOUND"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE-STRIPE_REFUSED"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED-STRIPE_UNAVAILABLE"];
        };
    };
    create_price: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewPrice"];
            };
        };
        responses: {
            /** @description The price. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Price"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND-NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE-STRIPE_REFUSED"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED-STRIPE_UNAVAILABLE"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    start_purchase: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewPurchase"];
            };
        };
        responses: {
            /** @description The purchase. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Purchase"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND-NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE-STRIPE_REFUSED"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED-STRIPE_UNAVAILABLE"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    complete_purchase: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The purchase's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The purchase. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Purchase"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND-NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE-STRIPE_REFUSED"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED-STRIPE_UNAVAILABLE"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    find_sale: {
        parameters: {
            query: {
                /** @description The number of an invoice, or Stripe's id of an invoice, payment, charge, refund, dispute or subscription. */
                text: components["schemas"]["Handle"];
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The sale, or none. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Page_FoundSale"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            409: components["responses"]["STRIPE_REFUSED"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED-STRIPE_UNAVAILABLE"];
        };
    };
    get_billing_settings: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The settings. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["BillingSettings"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND-NOT_FOUND"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE-STRIPE_REFUSED"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED-STRIPE_UNAVAILABLE"];
        };
    };
    disconnect_stripe: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Stripe is disconnected. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND-NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE-STRIPE_REFUSED"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED-STRIPE_UNAVAILABLE"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    change_billing_settings: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
                /** @description The expected `ETag`. If the current version differs, the change fails with a conflict. */
                "If-Match"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["BillingSettingsChange"];
            };
        };
        responses: {
            /** @description The settings. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["BillingSettings"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND-NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE-STRIPE_REFUSED"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED-STRIPE_UNAVAILABLE"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    list_subscriptions: {
        parameters: {
            query?: {
                /** @description Only subscriptions in this state. */
                state?: components["schemas"]["SubscriptionState"];
                /** @description The maximum number of items. */
                limit?: components["schemas"]["Limit"];
                /** @description The `next_cursor` of the previous page. */
                cursor?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of subscriptions. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Page_Subscription"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND-NOT_FOUND"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE-STRIPE_REFUSED"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED-STRIPE_UNAVAILABLE"];
        };
    };
    sync_with_stripe: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["BillingSync"];
            };
        };
        responses: {
            /** @description The work is queued. */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["BillingSettings"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND-NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE-STRIPE_REFUSED"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED-STRIPE_UNAVAILABLE"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    test_stripe: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The checks. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["StripeTest"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND-NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE-STRIPE_REFUSED"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED-STRIPE_UNAVAILABLE"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    list_test_licenses: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The licenses. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["TestLicenses"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    revoke_test_licenses: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The revoked licenses. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["TestLicenses"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    receive_stripe_event: {
        parameters: {
            query?: never;
            header: {
                /** @description Stripe's signature of the time and the body. */
                "Stripe-Signature": string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": Record<string, never>;
            };
        };
        responses: {
            /** @description Stripe need not send the event again. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["StripeEventReceipt"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    set_up_webhook_endpoint: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The settings. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["BillingSettings"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND-NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE-STRIPE_REFUSED"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED-STRIPE_UNAVAILABLE"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    get_branding: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The branding. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Branding"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    set_branding: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
                /** @description The expected `ETag`. If the current version differs, the change fails with a conflict. */
                "If-Match"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["NewBranding"];
            };
        };
        responses: {
            /** @description The updated branding. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Branding"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    get_logo: {
        parameters: {
            query?: {
                /** @description The version from the branding's `logo_url`. With it, the image may be cached. */
                v?: components["schemas"]["Handle"];
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The image. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "image/png": unknown;
                    "image/jpeg": unknown;
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            404: components["responses"]["NOT_FOUND"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    set_logo: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
                /** @description The expected `ETag`. If the current version differs, the change fails with a conflict. */
                "If-Match"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewLogo"];
            };
        };
        responses: {
            /** @description The updated branding. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Branding"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    remove_logo: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The updated branding. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Branding"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    get_cluster: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The cluster as seen by the responding node. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ClusterView"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    get_backups: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The backups of the cluster. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["BackupsView"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    create_backup: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The node has accepted the request. */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["BackupRequest"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    retry_certificates: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The cluster, in which the orders are due. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ClusterView"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    confirm_clock: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["Confirmation"];
            };
        };
        responses: {
            /** @description The cluster after the step. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ClusterView"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    get_endless_certificate: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The certificate. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["EndlessCertificate"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    install_endless_certificate: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
                /** @description The expected `ETag`. If the current version differs, the change fails with a conflict. */
                "If-Match"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewEndlessCertificate"];
            };
        };
        responses: {
            /** @description The installed certificate. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["EndlessCertificate"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    forget_former_name: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description One of the cluster's `former_names`. */
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The name was removed. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    list_join_tokens: {
        parameters: {
            query?: {
                /** @description The maximum number of items per page. */
                limit?: components["schemas"]["Limit"];
                /** @description The `next_cursor` of the previous page. */
                cursor?: components["schemas"]["JoinTokenId"];
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of join tokens. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Page_JoinToken"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    create_join_token: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["NewJoinToken"];
            };
        };
        responses: {
            /** @description The join token with its secret. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["JoinTokenWithSecret"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    get_limits: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The limits, and who has reached them. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LimitsView"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    get_node: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The node's number. */
                id: number;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The status of the node, or that it does not respond. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["NodeFacts"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    remove_node: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The node's number. */
                id: number;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The cluster as seen by the responding node. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ClusterView"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    can_stop_node: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The node's number. */
                id: number;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The answer, with its reason. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["CanStop"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    get_service_levels: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The figures of the last hour. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ServiceLevelsView"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    transfer_lead: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["Transfer"];
            };
        };
        responses: {
            /** @description The cluster after the transfer. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ClusterView"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    get_upgrade: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The progress of the upgrade. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["UpgradeView"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    finish_upgrade: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The upgrade is finished. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["UpgradeView"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    list_customers: {
        parameters: {
            query?: {
                /** @description The maximum number of items per page. */
                limit?: components["schemas"]["Limit"];
                /** @description The `next_cursor` of the previous page. */
                cursor?: string;
                /** @description The sort field; default: id. With `sort`, the response has a `total`. */
                sort?: components["schemas"]["CustomerSort"];
                /** @description The sort direction. */
                order?: components["schemas"]["Order"];
                /** @description Only customers whose name, e-mail address or reference contains this text. */
                search?: components["schemas"]["Search"];
                /** @description Only the customer with exactly this reference. */
                reference?: components["schemas"]["Handle"];
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of customers. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Page_Customer"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    create_customer: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewCustomer"];
            };
        };
        responses: {
            /** @description The customer. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Customer"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    get_customer: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The customer's id or reference. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The customer. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Customer"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    change_customer: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
                /** @description The expected `ETag`. If the current version differs, the change fails with a conflict. */
                "If-Match"?: string;
            };
            path: {
                /** @description The customer's id or reference. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["CustomerChange"];
            };
        };
        responses: {
            /** @description The updated customer. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Customer"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    get_grant: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The grant, if there is one. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["InstalledGrant"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    install_grant: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
                /** @description The expected `ETag`. If the current version differs, the change fails with a conflict. */
                "If-Match"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["SiteFile"];
            };
        };
        responses: {
            /** @description The installed grant. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["InstalledGrant"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    inspect_site_file: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["SiteFile"];
            };
        };
        responses: {
            /** @description The contents of the valid file. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["InspectedFile"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    create_pool: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewPool"];
            };
        };
        responses: {
            /** @description The license, with its key. The key is shown only once. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LicenseWithKey"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    request_grant: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The request file, valid for 30 days. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SiteFile"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    report_site_usage: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["NewUsageReport"];
            };
        };
        responses: {
            /** @description The file and its totals. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["UsageReport"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    list_identity_providers: {
        parameters: {
            query?: {
                /** @description The maximum number of items per page. */
                limit?: components["schemas"]["Limit"];
                /** @description The `next_cursor` of the previous page. */
                cursor?: components["schemas"]["ProviderId"];
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of identity providers. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Page_IdentityProvider"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    create_identity_provider: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewIdentityProvider"];
            };
        };
        responses: {
            /** @description The identity provider. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["IdentityProvider"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    get_identity_provider: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The provider's id or name. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The identity provider. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["IdentityProvider"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    remove_identity_provider: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The provider's id or name. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The identity provider is deleted. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    change_identity_provider: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
                /** @description The expected `ETag`. If the current version differs, the change fails with a conflict. */
                "If-Match"?: string;
            };
            path: {
                /** @description The provider's id or name. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["IdentityProviderChange"];
            };
        };
        responses: {
            /** @description The updated identity provider. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["IdentityProvider"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    check_identity_provider: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The provider's id or name. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The result. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["IdentityProviderCheck"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED-NO_LICENSES_YET"];
        };
    };
    import_table: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["ImportRequest"];
            };
        };
        responses: {
            /** @description The progress, and at the end the licenses. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ImportReport"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    preview_import: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["ImportRequest"];
            };
        };
        responses: {
            /** @description The preview, also of a table with problems. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ImportPreview"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    list_licenses: {
        parameters: {
            query?: {
                /** @description The maximum number of items per page. */
                limit?: components["schemas"]["Limit"];
                /** @description The `next_cursor` of the previous page. */
                cursor?: string;
                /** @description The sort field; default: id. With `sort`, the response has a `total`. */
                sort?: components["schemas"]["LicenseSort"];
                /** @description The sort direction. */
                order?: components["schemas"]["Order"];
                /** @description Only licenses of the customer with this id or reference. */
                customer?: components["schemas"]["Handle"];
                /** @description Only licenses for the product with this id or code. */
                product?: components["schemas"]["Handle"];
                /** @description Only licenses with this plan: its id, `product:plan`, or a unique code. */
                plan?: components["schemas"]["Handle"];
                /** @description Only licenses with this status. */
                status?: components["schemas"]["Status"];
                /** @description Only licenses whose subscription has this state. */
                billing?: components["schemas"]["BillingState"];
                /**
                 * @description Only licenses that are not revoked or expired yet, expire by this time, and are not renewed by a subscription. A
                 *     date without a time means its last moment in the vendor's time zone.
                 */
                ends_by?: components["schemas"]["Timestamp"];
                /**
                 * @description Only licenses whose key hint, id, customer name or customer reference contains this text. A complete license key
                 *     finds the license with this key, and a complete e-mail address also finds licenses with a seat assigned to it.
                 */
                search?: components["schemas"]["Search"];
            };
            header?: {
                /** @description Find a license by its complete key. */
                "License-Key"?: components["schemas"]["LicenseKey"] | null;
            };
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of licenses. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Page_License"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    create_license: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewLicense"];
            };
        };
        responses: {
            /** @description The existing license with this `reference`. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LicenseWithKey"];
                };
            };
            /** @description The license with its key. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LicenseWithKey"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    acquire_seat: {
        parameters: {
            query?: never;
            header?: {
                /** @description The machine's mark. Requests with equal marks are one holder, and with different marks two. */
                "Usher-Machine"?: string;
                /** @description `2` if the client accepts permits and session token 2. */
                "Usher-Protocol"?: string;
                /** @description The hashes of the machine's three parts, or `chosen`. A permit needs it. */
                "Usher-Hardware"?: string;
                /** @description Up to four hashes for each part. They find an activation that the machine has already. */
                "Usher-Hardware-Candidates"?: string;
                /** @description The code of the application's product. The key of another product is refused. */
                "Usher-Product"?: string;
                /** @description Random digits that a permit repeats as `non`. */
                "Usher-Nonce"?: string;
                /** @description `true` if every account of the machine can read the permit. `keep` asks for that where it is allowed. */
                "Usher-All-Accounts"?: string;
                /** @description Whether a variable names the machine or the instance. A floating plan can refuse that. */
                "Usher-From-Variables"?: string;
                /** @description The day on which the application's build was released. */
                "Usher-Released"?: string;
                /** @description The activation to end if no seat is free. It costs a move. */
                "Usher-Replace"?: string;
                /** @description `true` if the request gets a ticket when it does not fit. */
                "Usher-Wait"?: string;
                /** @description The user's name in the operating system, percent-encoded. It is for rules and is not verified. */
                "Usher-User"?: string;
                /** @description The name of the process's account, or else `#` and its number, percent-encoded. Plans that count system users count it. */
                "Usher-Account"?: string;
                /** @description The project, percent-encoded. It is for rules and chargeback, and is not verified. */
                "Usher-Project"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["AcquireRequest"];
            };
        };
        responses: {
            /** @description The session with its seat, or the permit. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Acquired"];
                };
            };
            /** @description The request waits. Repeat it when its ticket is ready. */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Queued"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["TOKEN_INVALID-USER_REQUIRED"];
            403: components["responses"]["FORBIDDEN-DENIED_BY_RULE-USE_TOO_LARGE-USE_REQUIRED-SEAT_NOT_ASSIGNED-LICENSE_EXPIRED-LICENSE_NOT_STARTED-LICENSE_SUSPENDED-LICENSE_REVOKED-UPDATES_ENDED-WRONG_PRODUCT-FINGERPRINT_NOT_ALLOWED"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["SEAT_LIMIT_REACHED-GHOST_LIMIT_REACHED-HOLDER_LIMIT_REACHED-UNIT_LIMIT_REACHED-RULE_LIMIT_REACHED-QUEUE_FULL-MOVES_USED_UP-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            410: components["responses"]["SESSION_EXPIRED-SESSION_REVOKED-SESSION_RELEASED"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED-PROVIDER_UNAVAILABLE-CERTIFICATE_EXPIRED-RECENTLY_RESTORED-NO_LICENSES_YET"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    check_license_key: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["KeyCheck"];
            };
        };
        responses: {
            /** @description The status of the key's license. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["KeyStatus"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED-NO_LICENSES_YET"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    count_free: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["FreeRequest"];
            };
        };
        responses: {
            /** @description The free count. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Free"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["TOKEN_INVALID"];
            408: components["responses"]["INVALID_REQUEST"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    keep_seat: {
        parameters: {
            query?: never;
            header?: {
                /** @description `2` if the client accepts session token 2. */
                "Usher-Protocol"?: string;
                /** @description The expected `ETag`. If the current version differs, the change fails with a conflict. */
                "If-Match"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["SessionRequest"];
            };
        };
        responses: {
            /** @description The renewed session. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Seat"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            403: components["responses"]["LICENSE_EXPIRED-LICENSE_NOT_STARTED-LICENSE_SUSPENDED-LICENSE_REVOKED"];
            404: components["responses"]["SESSION_NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            410: components["responses"]["SESSION_EXPIRED-SESSION_REVOKED-SESSION_RELEASED"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED-CERTIFICATE_EXPIRED-RECENTLY_RESTORED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    keep_seats: {
        parameters: {
            query?: never;
            header?: {
                /** @description `2` if the applications accept session token 2. */
                "Usher-Protocol"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["BatchRequest"];
            };
        };
        responses: {
            /** @description One result per id, in the same order. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["BatchAnswer"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED-CERTIFICATE_EXPIRED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    release_seat_by_post: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["SessionRequest"];
            };
        };
        responses: {
            /** @description The session has ended. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Released"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    release_seat: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["SessionRequest"];
            };
        };
        responses: {
            /** @description The session has ended. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Released"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    return_seat: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["ReturnRequest"];
            };
        };
        responses: {
            /** @description The loan has ended. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Returned"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            404: components["responses"]["SESSION_NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    wait_for_turn: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["WaitRequest"];
            };
        };
        responses: {
            /** @description The ticket's place. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["QueuePlace"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            404: components["responses"]["NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    get_license: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The license. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["License"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    change_license: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
                /** @description The expected `ETag`. If the current version differs, the change fails with a conflict. */
                "If-Match"?: string;
            };
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["LicenseChange"];
            };
        };
        responses: {
            /** @description The updated license. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["License"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    activate_machine: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["ActivateRequest"];
            };
        };
        responses: {
            /** @description The activation and its file. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Activated"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN-LICENSE_EXPIRED-LICENSE_NOT_STARTED-LICENSE_SUSPENDED-LICENSE_REVOKED-FINGERPRINT_NOT_ALLOWED"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["SEAT_LIMIT_REACHED-CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED-CERTIFICATE_EXPIRED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    get_license_activation: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description How to start. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LicenseActivation"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    list_activations: {
        parameters: {
            query?: {
                /** @description The maximum number of items per page. */
                limit?: components["schemas"]["Limit"];
                /** @description The `next_cursor` of the previous page. */
                cursor?: string;
                /** @description Only machines whose name contains this text, or the one with this id. */
                search?: components["schemas"]["Search"];
            };
            header?: never;
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of activations. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Page_ActivatedMachine"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    add_units: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewAddition"];
            };
        };
        responses: {
            /** @description The seats and units. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LicenseUnits"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    get_activations_by_day: {
        parameters: {
            query?: {
                /** @description The start. Default: 30 days before the end. At most 366 days before it. */
                from?: components["schemas"]["Timestamp"];
                /** @description The end. Default: now. */
                to?: components["schemas"]["Timestamp"];
                /** @description `json`, or `csv` for a table. */
                format?: components["schemas"]["Format"];
            };
            header?: never;
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The days, in order. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ActivationsByDay"];
                    "text/csv": string;
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    get_chargeback: {
        parameters: {
            query?: {
                /** @description What to group the sessions by. Default: `project`. */
                by?: components["schemas"]["ChargebackBy"];
                /** @description The start. Default: 30 days before the end. At most 366 days before it. */
                from?: components["schemas"]["Timestamp"];
                /** @description The end. Default: now. */
                to?: components["schemas"]["Timestamp"];
                /** @description `json`, or `csv` for a table. */
                format?: components["schemas"]["Format"];
            };
            header?: never;
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A row for each name, in order, and then one for sessions without a name. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Chargeback"];
                    "text/csv": string;
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    get_duration_curve: {
        parameters: {
            query?: {
                /** @description The start. Default: 30 days before the end. At most 366 days before it. */
                from?: components["schemas"]["Timestamp"];
                /** @description The end. Default: now. */
                to?: components["schemas"]["Timestamp"];
                /** @description `json`, or `csv` for a table. */
                format?: components["schemas"]["Format"];
            };
            header?: never;
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The points of the curve, starting at 0 seats. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Curve"];
                    "text/csv": string;
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    get_forecast: {
        parameters: {
            query?: {
                /** @description The start. Default: 30 days before the end. At most 366 days before it. */
                from?: components["schemas"]["Timestamp"];
                /** @description The end. Default: now. */
                to?: components["schemas"]["Timestamp"];
                /** @description `json`, or `csv` for a table. */
                format?: components["schemas"]["Format"];
                /** @description Minutes ahead of UTC: 60 for UTC+1. Default: 0. */
                utc_offset?: components["schemas"]["MinutesAhead"];
            };
            header?: never;
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The trend of the daily peaks and the day it reaches the capacity. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ForecastBody"];
                    "text/csv": string;
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    get_heat_map: {
        parameters: {
            query?: {
                /** @description The start. Default: 30 days before the end. At most 366 days before it. */
                from?: components["schemas"]["Timestamp"];
                /** @description The end. Default: now. */
                to?: components["schemas"]["Timestamp"];
                /** @description `json`, or `csv` for a table. */
                format?: components["schemas"]["Format"];
                /** @description Minutes ahead of UTC: 60 for UTC+1. Default: 0. */
                utc_offset?: components["schemas"]["MinutesAhead"];
            };
            header?: never;
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The 168 hours of the week, from Monday 0:00 on. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["HeatMap"];
                    "text/csv": string;
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    get_idle_seats: {
        parameters: {
            query?: {
                /** @description The start. Default: 30 days before the end. At most 366 days before it. */
                from?: components["schemas"]["Timestamp"];
                /** @description The end. Default: now. */
                to?: components["schemas"]["Timestamp"];
                /** @description `json`, or `csv` for a table. */
                format?: components["schemas"]["Format"];
            };
            header?: never;
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Seats in use compared with the capacity. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Idle"];
                    "text/csv": string;
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    get_peaks: {
        parameters: {
            query?: {
                /** @description The start. Default: 30 days before the end. At most 366 days before it. */
                from?: components["schemas"]["Timestamp"];
                /** @description The end. Default: now. */
                to?: components["schemas"]["Timestamp"];
                /** @description `json`, or `csv` for a table. */
                format?: components["schemas"]["Format"];
            };
            header?: never;
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The hours, in order. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Peaks"];
                    "text/csv": string;
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    get_unit_usage: {
        parameters: {
            query?: {
                /** @description The start. Default: 30 days before the end. At most 366 days before it. */
                from?: components["schemas"]["Timestamp"];
                /** @description The end. Default: now. */
                to?: components["schemas"]["Timestamp"];
                /** @description `json`, or `csv` for a table. */
                format?: components["schemas"]["Format"];
                /** @description Minutes ahead of UTC: 60 for UTC+1. Default: 0. */
                utc_offset?: components["schemas"]["MinutesAhead"];
            };
            header?: never;
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The units by name, each with its days in order. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["UnitUsage"];
                    "text/csv": string;
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    get_versions: {
        parameters: {
            query?: {
                /** @description `json`, or `csv` for a table. */
                format?: components["schemas"]["Format"];
            };
            header?: never;
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The versions, most used first. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Versions"];
                    "text/csv": string;
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    get_waiting_times: {
        parameters: {
            query?: {
                /** @description The start. Default: 30 days before the end. At most 366 days before it. */
                from?: components["schemas"]["Timestamp"];
                /** @description The end. Default: now. */
                to?: components["schemas"]["Timestamp"];
                /** @description `json`, or `csv` for a table. */
                format?: components["schemas"]["Format"];
                /** @description Minutes ahead of UTC: 60 for UTC+1. Default: 0. */
                utc_offset?: components["schemas"]["MinutesAhead"];
            };
            header?: never;
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The waits that ended in the period. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["WaitingTimes"];
                    "text/csv": string;
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    get_what_if: {
        parameters: {
            query?: {
                /** @description The start. Default: 30 days before the end. At most 366 days before it. */
                from?: components["schemas"]["Timestamp"];
                /** @description The end. Default: now. */
                to?: components["schemas"]["Timestamp"];
                /** @description `json`, or `csv` for a table. */
                format?: components["schemas"]["Format"];
                /** @description The number of rows. For seats, this is the maximum number of additional seats. */
                seats?: components["schemas"]["MoreSeats"];
                /**
                 * @description How long a refused user would have kept a seat. Default: the median duration of the license's sessions that
                 *     ended in the period.
                 */
                hold_seconds?: components["schemas"]["HoldSeconds"];
                /** @description A unit of the license, to show the effect of more of it instead of more seats. */
                unit?: components["schemas"]["Handle"];
                /** @description With `unit`: how much each row adds. Default: the median need of the requests that lacked it. */
                step?: components["schemas"]["UnitStep"];
            };
            header?: never;
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A row for each number of additional seats. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["WhatIf"];
                    "text/csv": string;
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    assign_seat: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewAssignment"];
            };
        };
        responses: {
            /** @description The assigned seat. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Assignment"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["SEATS_ALL_ASSIGNED-CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    list_assignments: {
        parameters: {
            query?: {
                /** @description The maximum number of items per page. */
                limit?: components["schemas"]["Limit"];
                /** @description The `next_cursor` of the previous page. */
                cursor?: string;
                /** @description The sort field; default: holder. With `sort`, the response has a `total`. */
                sort?: components["schemas"]["AssignmentSort"];
                /** @description The sort direction. */
                order?: components["schemas"]["Order"];
                /** @description Only seats whose e-mail address or person's name contains this text. */
                search?: components["schemas"]["Search"];
            };
            header?: never;
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of assigned seats. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Page_Assignment"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    get_license_billing: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The license's billing. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LicenseBilling"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    cancel_subscription: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The license's billing. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LicenseBilling"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND-NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE-STRIPE_REFUSED"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED-STRIPE_UNAVAILABLE"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    change_subscription: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["SubscriptionChange"];
            };
        };
        responses: {
            /** @description The result. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SubscriptionChanged"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND-NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE-STRIPE_REFUSED"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED-STRIPE_UNAVAILABLE"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    list_invoices: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The invoices. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Page_Invoice"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND-NOT_FOUND"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE-STRIPE_REFUSED"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED-STRIPE_UNAVAILABLE"];
        };
    };
    pay_open_invoices: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The license's billing. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LicenseBilling"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND-NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE-STRIPE_REFUSED"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED-STRIPE_UNAVAILABLE"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    preview_subscription_change: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["ChangePreviewRequest"];
            };
        };
        responses: {
            /** @description The price and the losses. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ChangePreview"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND-NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE-STRIPE_REFUSED"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED-STRIPE_UNAVAILABLE"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    resume_subscription: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The license's billing. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LicenseBilling"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND-NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE-STRIPE_REFUSED"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED-STRIPE_UNAVAILABLE"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    borrow_seat: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["BorrowRequest"];
            };
        };
        responses: {
            /** @description The loan and its token file. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Borrowed"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN-DENIED_BY_RULE-USE_TOO_LARGE-LICENSE_EXPIRED-LICENSE_NOT_STARTED-LICENSE_SUSPENDED-LICENSE_REVOKED"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["SEAT_LIMIT_REACHED-GHOST_LIMIT_REACHED-HOLDER_LIMIT_REACHED-UNIT_LIMIT_REACHED-RULE_LIMIT_REACHED-CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED-CERTIFICATE_EXPIRED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    deactivate_machine: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["DeactivateRequest"];
            };
        };
        responses: {
            /** @description The machine holds no seat. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND-NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["MOVES_USED_UP-CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    end_addition: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["WhichAddition"];
            };
        };
        responses: {
            /** @description The seats and units. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LicenseUnits"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    end_extra_seats: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The updated license. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["License"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    end_previous_key: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The updated license. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["License"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    end_license_sessions: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The license. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["License"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    end_ticket: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["WhichTicket"];
            };
        };
        responses: {
            /** @description The queue. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Queue"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND-NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    extend_license: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["Extension"];
            };
        };
        responses: {
            /** @description The updated license. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["License"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    extend_trial: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The id of the trial's license. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["TrialExtension"];
            };
        };
        responses: {
            /** @description The activation. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ActivatedMachine"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND-NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    set_extra_seats: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewExtraSeats"];
            };
        };
        responses: {
            /** @description The updated license. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["License"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    get_free_token: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The token. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["FreeToken"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    list_ghosts: {
        parameters: {
            query?: {
                /** @description The maximum number of items per page. */
                limit?: components["schemas"]["Limit"];
                /** @description The `next_cursor` of the previous page. */
                cursor?: string;
            };
            header?: never;
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of ghosts. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Page_Ghost"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    list_loans: {
        parameters: {
            query?: {
                /** @description The maximum number of items per page. */
                limit?: components["schemas"]["Limit"];
                /** @description The `next_cursor` of the previous page. */
                cursor?: string;
            };
            header?: never;
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of borrowed seats. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Page_Loan"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    move_license: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["LicenseMove"];
            };
        };
        responses: {
            /** @description The updated license. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["License"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    get_moves: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The moves. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Moves"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            409: components["responses"]["CONFLICT"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    get_queue: {
        parameters: {
            query?: {
                /** @description The maximum number of tickets, and of holders. */
                limit?: components["schemas"]["Limit"];
                /** @description Only the tickets of this instance. `total` still counts all. */
                instance?: components["schemas"]["Instance"];
            };
            header?: never;
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The queue. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Queue"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    reinstate_license: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The updated license. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["License"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    revoke_license: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["ReasonRequest"];
            };
        };
        responses: {
            /** @description The updated license. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["License"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    rotate_license_key: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["KeyRotation"];
            };
        };
        responses: {
            /** @description The license with its new key. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LicenseWithKey"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["MOVES_USED_UP-CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    get_rules: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The rules. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LicenseRules"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    set_rules: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
                /** @description The expected `ETag`. If the current version differs, the change fails with a conflict. */
                "If-Match"?: string;
            };
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewRules"];
            };
        };
        responses: {
            /** @description The rules. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LicenseRules"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    test_rules: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["RuleTestRequest"];
            };
        };
        responses: {
            /** @description The rules that decide, and the result. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RuleTestResult"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    translate_options: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["OptionsFile"];
            };
        };
        responses: {
            /** @description The rules, and notes about single lines. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["TranslatedRules"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    share_license_key: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["KeySharing"];
            };
        };
        responses: {
            /** @description How to start. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LicenseActivation"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    show_license_key: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The key. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ShownKey"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    suspend_license: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["ReasonRequest"];
            };
        };
        responses: {
            /** @description The updated license. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["License"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    unassign_seat: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["AssignmentRequest"];
            };
        };
        responses: {
            /** @description The seat is unassigned. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND-NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    get_units: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The seats and units. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LicenseUnits"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    set_own_units: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
                /** @description The expected `ETag`. If the current version differs, the change fails with a conflict. */
                "If-Match"?: string;
            };
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["OwnUnits"];
            };
        };
        responses: {
            /** @description The seats and units. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LicenseUnits"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    get_usage: {
        parameters: {
            query?: {
                /** @description The maximum number of hours per page. */
                limit?: components["schemas"]["Limit"];
                /** @description The `next_cursor` of the previous page. */
                cursor?: string;
                /** @description The start of the period. The hour that contains it is included. */
                from?: components["schemas"]["Timestamp"];
                /** @description The end of the period. The hour that contains it is excluded. A date without a time includes the whole day. */
                to?: components["schemas"]["Timestamp"];
            };
            header?: never;
            path: {
                /** @description The license's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of hours. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["PastPage_UsageHour"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    list_logins: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The caller's logins. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Logins"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    sign_in: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewLogin"];
            };
        };
        responses: {
            /** @description The signed-in person, with the cookie in `Set-Cookie`. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Me"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["SIGN_IN_REFUSED-TOTP_REQUIRED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    sign_out_everywhere: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description All logins have ended. `Set-Cookie` deletes the cookie. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    sign_out: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The login has ended. `Set-Cookie` deletes the cookie. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    end_login: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The login's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The login has ended. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    mail_license_keys: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewKeyMails"];
            };
        };
        responses: {
            /** @description What is mailed. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["KeyMails"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    render_mail: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["MailDraft"];
            };
        };
        responses: {
            /** @description The mail. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RenderedMail"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    get_mail_settings: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The settings. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["MailSettings"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    set_mail_settings: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
                /** @description The expected `ETag`. If the current version differs, the change fails with a conflict. */
                "If-Match"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewSmtpServer"];
            };
        };
        responses: {
            /** @description The updated settings. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["MailSettings"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    remove_mail_settings: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description There is no SMTP server. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    list_mail_templates: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description All kinds. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["MailTemplates"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    get_mail_template: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The kind, such as `key`. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The wording. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["MailTemplate"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    change_mail_template: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
                /** @description The expected `ETag`. If the current version differs, the change fails with a conflict. */
                "If-Match"?: string;
            };
            path: {
                /** @description The kind, such as `key`. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["MailTemplateChange"];
            };
        };
        responses: {
            /** @description The updated wording. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["MailTemplate"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    send_test_mail: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["TestMail"];
            };
        };
        responses: {
            /** @description The queued mail. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Mail"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    list_mails: {
        parameters: {
            query?: {
                /** @description The maximum number of items per page. */
                limit?: components["schemas"]["Limit"];
                /** @description The `next_cursor` of the previous page. */
                cursor?: string;
                /** @description Only mails about the customer with this id or reference. */
                customer?: components["schemas"]["Handle"];
                /** @description Only mails of this kind. */
                kind?: components["schemas"]["MailKind"];
                /** @description Only mails in this state. */
                state?: components["schemas"]["MailState"];
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of mails. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Page_Mail"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    get_mail: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The mail's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The mail. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Mail"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    resend_mail: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The mail's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The queued mail. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Mail"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    get_me: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The caller. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Me"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    change_me: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
                /** @description The expected `ETag`. If the current version differs, the change fails with a conflict. */
                "If-Match"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["MyChange"];
            };
        };
        responses: {
            /** @description The updated caller. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Me"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    confirm_email: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["MailedLink"];
            };
        };
        responses: {
            /** @description The address is confirmed. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SignUp"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    request_email_confirmation: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewEmailConfirmation"];
            };
        };
        responses: {
            /** @description The mail is queued. */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LinkRequested"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    create_login_code: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewLoginCode"];
            };
        };
        responses: {
            /** @description The code. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["MadeLoginCode"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    change_password: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
                /** @description The expected `ETag`. If the current version differs, the change fails with a conflict. */
                "If-Match"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["PasswordChange"];
            };
        };
        responses: {
            /** @description The password is changed. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    revoke_own_session: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The session's public name, `ses_…`. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["ReasonRequest"];
            };
        };
        responses: {
            /** @description The updated session. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Session"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["SESSION_NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            410: components["responses"]["SESSION_EXPIRED-SESSION_REVOKED-SESSION_RELEASED"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    set_up_totp: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["TotpChange"];
            };
        };
        responses: {
            /** @description The secret for the authenticator app, or `enabled`. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["TotpSetup"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    remove_totp: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["PasswordProof"];
            };
        };
        responses: {
            /** @description The second factor is removed. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    create_user_token: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["NewUserToken"];
            };
        };
        responses: {
            /** @description The token. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["MadeUserToken"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    list_offers: {
        parameters: {
            query?: {
                /** @description Only offers of the product with this code. */
                product?: components["schemas"]["Handle"];
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description All offers. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Page_Offer"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    get_openapi: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The OpenAPI document. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": Record<string, never>;
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    get_password_reset: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The ways to reset a password. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["PasswordResetOptions"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    start_password_reset: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewPasswordReset"];
            };
        };
        responses: {
            /** @description The same response for every address. */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LinkRequested"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    finish_password_reset: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["PasswordReset"];
            };
        };
        responses: {
            /** @description The password is changed. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SignUp"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            410: components["responses"]["INVITATION_INVALID"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    preview_password_reset: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["MailedLink"];
            };
        };
        responses: {
            /** @description The link is valid. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["PasswordResetPreview"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            408: components["responses"]["INVALID_REQUEST"];
            410: components["responses"]["INVITATION_INVALID"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    list_people: {
        parameters: {
            query?: {
                /** @description The maximum number of items per page. */
                limit?: components["schemas"]["Limit"];
                /** @description The `next_cursor` of the previous page. */
                cursor?: string;
                /** @description The sort field; default: id. With `sort`, the response has a `total`. */
                sort?: components["schemas"]["PersonSort"];
                /** @description The sort direction. */
                order?: components["schemas"]["Order"];
                /** @description Only people with this role. */
                role?: components["schemas"]["RoleName"];
                /** @description Only members of the customer with this id or reference. */
                customer?: components["schemas"]["Handle"];
                /** @description Only people whose name or e-mail address contains this text. */
                search?: components["schemas"]["Search"];
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of people. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Page_Person"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    create_person: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewPerson"];
            };
        };
        responses: {
            /** @description The person with the link. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["PersonWithLink"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    get_person: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The person's id or e-mail address. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The person. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Person"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    remove_person: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The person's id or e-mail address. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The person is deleted. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    change_person: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
                /** @description The expected `ETag`. If the current version differs, the change fails with a conflict. */
                "If-Match"?: string;
            };
            path: {
                /** @description The person's id or e-mail address. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["PersonChange"];
            };
        };
        responses: {
            /** @description The updated person. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ChangedPerson"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    unlink_identities: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The person's id or e-mail address. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The links are removed. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    invite_person: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The person's id or e-mail address. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The person with the link. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["PersonWithLink"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    end_logins: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The person's id or e-mail address. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description All logins have ended. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    erase_personal_data: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["ErasureRequest"];
            };
        };
        responses: {
            /** @description What was erased. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ErasureReport"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    export_personal_data: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["PersonalDataRequest"];
            };
        };
        responses: {
            /** @description A page of the data. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["PersonalData"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    preview_erasure: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["ErasureRequest"];
            };
        };
        responses: {
            /** @description What would be erased. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ErasureReport"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    list_plans: {
        parameters: {
            query?: {
                /** @description The maximum number of items per page. */
                limit?: components["schemas"]["Limit"];
                /** @description The `next_cursor` of the previous page. */
                cursor?: components["schemas"]["PlanId"];
                /** @description Only plans of the product with this id or code. */
                product?: components["schemas"]["Handle"];
                /** @description Only plans whose code or name contains this text. */
                search?: components["schemas"]["Search"];
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of plans. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Page_Plan"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    create_plan: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewPlan"];
            };
        };
        responses: {
            /** @description The plan. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Plan"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    get_plan: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The plan's id, `product:plan`, or a unique code. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The plan. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Plan"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    change_plan: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
                /** @description The expected `ETag`. If the current version differs, the change fails with a conflict. */
                "If-Match"?: string;
            };
            path: {
                /** @description The plan's id, `product:plan`, or a unique code. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["PlanChange"];
            };
        };
        responses: {
            /** @description The updated plan. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Plan"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    get_offer: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The plan's id, or PRODUCT:PLAN. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The offer. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Offer"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND-NOT_FOUND"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE-STRIPE_REFUSED"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED-STRIPE_UNAVAILABLE"];
        };
    };
    set_offer: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
                /** @description The expected `ETag`. If the current version differs, the change fails with a conflict. */
                "If-Match"?: string;
            };
            path: {
                /** @description The plan's id, or PRODUCT:PLAN. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewOffer"];
            };
        };
        responses: {
            /** @description The offer. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Offer"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["LICENSE_NOT_FOUND-NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE-STRIPE_REFUSED"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED-STRIPE_UNAVAILABLE"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    list_products: {
        parameters: {
            query?: {
                /** @description The maximum number of items per page. */
                limit?: components["schemas"]["Limit"];
                /** @description The `next_cursor` of the previous page. */
                cursor?: components["schemas"]["ProductId"];
                /** @description Only products whose code or name contains this text. */
                search?: components["schemas"]["Search"];
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of products. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Page_Product"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    create_product: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewProduct"];
            };
        };
        responses: {
            /** @description The product. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Product"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    get_product: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The product's id or code. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The product. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Product"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    change_product: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
                /** @description The expected `ETag`. If the current version differs, the change fails with a conflict. */
                "If-Match"?: string;
            };
            path: {
                /** @description The product's id or code. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["ProductChange"];
            };
        };
        responses: {
            /** @description The updated product. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Product"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    get_product_file: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The product's id or code. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The file's content. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["ProductFile"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    list_refusals: {
        parameters: {
            query?: {
                /** @description The maximum number of items per page. */
                limit?: components["schemas"]["Limit"];
                /** @description The `next_cursor` of the previous page. */
                cursor?: string;
                /** @description Only refusals of this license. */
                license?: components["schemas"]["LicenseId"];
                /** @description Only refusals of this customer's licenses: its id or reference. */
                customer?: components["schemas"]["Handle"];
                /** @description Only refusals for this reason. */
                reason?: components["schemas"]["RefusalReason"];
                /** @description Only attempts whose reported host name contains this text, ignoring case. */
                host?: components["schemas"]["Search"];
                /** @description Only refusals at or after this time. */
                from?: components["schemas"]["Timestamp"];
                /** @description Only refusals before this time. */
                to?: components["schemas"]["Timestamp"];
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of refusals. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["PastPage_Refusal"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    explain_refusal: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["ExplainRequest"];
            };
        };
        responses: {
            /** @description Why. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Explanation"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            404: components["responses"]["NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    list_refusal_help: {
        parameters: {
            query: {
                /** @description The kind of license. */
                kind: components["schemas"]["LicenseKind"];
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The refusals, the most common first. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Page_RefusalHelp"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    get_refusal: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The refusal's id, `ref_…`, or the `request_id` in the application's error. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The refusal. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RefusalView"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    get_retention: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The setting, and the start of the stored history. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Retention"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    set_retention: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
                /** @description The expected `ETag`. If the current version differs, the change fails with a conflict. */
                "If-Match"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["NewRetention"];
            };
        };
        responses: {
            /** @description The updated setting. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Retention"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    get_root_keys: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The keys. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RootKeys"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    add_root_keys: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewRootKeys"];
            };
        };
        responses: {
            /** @description All keys. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RootKeys"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    remove_root_key: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The key's `kid`. */
                kid: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The remaining keys. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["RootKeys"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    list_sessions: {
        parameters: {
            query?: {
                /** @description The maximum number of items per page. */
                limit?: components["schemas"]["Limit"];
                /** @description The `next_cursor` of the previous page. */
                cursor?: string;
                /** @description Only sessions of this license. */
                license?: components["schemas"]["LicenseId"];
                /** @description Only sessions of the customer with this id or reference. */
                customer?: components["schemas"]["Handle"];
                /** @description Only sessions for the product with this id or code. */
                product?: components["schemas"]["Handle"];
                /**
                 * @description Only sessions where one of these contains this text: user, system user, project, host name, instance, application, version, public name, key
                 *     hint, customer name or reference, product name or code.
                 */
                search?: components["schemas"]["Search"];
                /** @description The sort field. Default: the order of grants; with `license`, the holder. */
                sort?: components["schemas"]["SessionSort"];
                /** @description The sort direction. Without `sort`, it applies to the order of grants. */
                order?: components["schemas"]["Order"];
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of live sessions. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Page_Session"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    stream_sessions: {
        parameters: {
            query?: {
                /** @description Only sessions of this license. */
                license?: components["schemas"]["LicenseId"];
                /** @description Only sessions of the customer with this id or reference. */
                customer?: components["schemas"]["Handle"];
                /** @description Only sessions for the product with this id or code. */
                product?: components["schemas"]["Handle"];
                /** @description Only sessions that contain this text, as in the list of sessions. */
                search?: components["schemas"]["Search"];
                /** @description The duration of the stream in seconds. */
                seconds?: components["schemas"]["Seconds"];
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Events; the data of each is a JSON object. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/event-stream": components["schemas"]["SessionEvent"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    get_session: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The session's public name, `ses_…`. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The session. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Session"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["SESSION_NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    revoke_session: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The session's public name, `ses_…`. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["ReasonRequest"];
            };
        };
        responses: {
            /** @description The updated session. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Session"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["SESSION_NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            410: components["responses"]["SESSION_EXPIRED-SESSION_REVOKED-SESSION_RELEASED"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    write_off_seat: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The session's public name, `ses_…`. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["ReasonRequest"];
            };
        };
        responses: {
            /** @description The ended session. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Session"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["SESSION_NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            410: components["responses"]["SESSION_EXPIRED-SESSION_REVOKED-SESSION_RELEASED"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    set_up: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["SetUp"];
            };
        };
        responses: {
            /** @description The person who can now sign in. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Me"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            410: components["responses"]["INVITATION_INVALID"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    preview_link: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["SetUpLink"];
            };
        };
        responses: {
            /** @description The link can be used. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LinkPreview"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            408: components["responses"]["INVALID_REQUEST"];
            410: components["responses"]["INVITATION_INVALID"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    start_guest_purchase: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewGuestPurchase"];
            };
        };
        responses: {
            /** @description The purchase. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["GuestPurchase"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-STRIPE_REFUSED"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED-STRIPE_UNAVAILABLE"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    complete_guest_purchase: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The purchase's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The purchase. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["GuestPurchase"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-STRIPE_REFUSED"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED-STRIPE_UNAVAILABLE"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    start_test_purchase: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewGuestPurchase"];
            };
        };
        responses: {
            /** @description The purchase. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["GuestPurchase"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE-STRIPE_REFUSED"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED-STRIPE_UNAVAILABLE"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    finish_sign_in: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description `Location` is the requested page, with the login cookie in `Set-Cookie`, or the console with `sign_in_error`. */
            303: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            400: components["responses"]["INVALID_REQUEST"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    get_sign_in_link: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Whether links are sent. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SignInLinkOptions"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    set_sign_in_link: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["SignInLinkChange"];
            };
        };
        responses: {
            /** @description Whether links are sent. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SignInLinkOptions"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    start_sign_in_link: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewSignInLink"];
            };
        };
        responses: {
            /** @description The same response for every address. */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LinkRequested"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    claim_purchases: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["PurchaseClaim"];
            };
        };
        responses: {
            /** @description The purchases belong to the account. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            400: components["responses"]["INVALID_REQUEST"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT"];
            410: components["responses"]["INVITATION_INVALID"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    finish_sign_in_link: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["LinkLogin"];
            };
        };
        responses: {
            /** @description The person is signed in. `Set-Cookie` has the login. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SignUp"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["SIGN_IN_REFUSED-TOTP_REQUIRED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_TOO_LATE"];
            410: components["responses"]["INVITATION_INVALID"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    preview_sign_in_link: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["MailedLink"];
            };
        };
        responses: {
            /** @description The link is valid. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SignInLinkPreview"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            408: components["responses"]["INVALID_REQUEST"];
            410: components["responses"]["INVITATION_INVALID"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    list_sign_in_providers: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The providers, by name. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SignInProviders"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    start_sign_in: {
        parameters: {
            query: {
                /** @description The provider. */
                provider: components["schemas"]["ProviderId"];
                /** @description The console page to open after the sign-in. */
                return_to?: components["schemas"]["ReturnTo"];
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description `Location` is the provider's sign-in page, or the console with `sign_in_error` if the provider is unavailable. */
            303: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            400: components["responses"]["INVALID_REQUEST"];
            404: components["responses"]["NOT_FOUND"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    get_sign_up: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The ways to sign up. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SignUpOptions"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    start_sign_up: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewSignUp"];
            };
        };
        responses: {
            /** @description The same response for every address. */
            202: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["LinkRequested"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    finish_sign_up: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewAccount"];
            };
        };
        responses: {
            /** @description The account exists. `Set-Cookie` has the login. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SignUp"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            410: components["responses"]["INVITATION_INVALID"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    preview_sign_up: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["MailedLink"];
            };
        };
        responses: {
            /** @description The link is valid. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SignUp"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            408: components["responses"]["INVALID_REQUEST"];
            410: components["responses"]["INVITATION_INVALID"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    list_sites: {
        parameters: {
            query?: {
                /** @description The maximum number of items per page. */
                limit?: components["schemas"]["Limit"];
                /** @description The `next_cursor` of the previous page. */
                cursor?: components["schemas"]["ClusterId"];
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of sites. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Page_Site"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    issue_grant: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewGrant"];
            };
        };
        responses: {
            /** @description The site, with the grant file. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Site"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    fetch_renewal: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["SiteFile"];
            };
        };
        responses: {
            /** @description The grant file. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["SiteFile"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    import_site_usage: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["SiteFile"];
            };
        };
        responses: {
            /** @description The site, with the report's totals. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Site"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    get_site: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The site's cluster id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The site. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Site"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    remove_site: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The site's cluster id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The site was removed. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    get_summary: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Seats, peaks, refusals and expiring licenses. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Summary"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    get_time_zone: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The time zone. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["VendorTimeZone"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    set_time_zone: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
                /** @description The expected `ETag`. If the current version differs, the change fails with a conflict. */
                "If-Match"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["VendorTimeZone"];
            };
        };
        responses: {
            /** @description The time zone. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["VendorTimeZone"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    list_tokens: {
        parameters: {
            query?: {
                /** @description The maximum number of items per page. */
                limit?: components["schemas"]["Limit"];
                /** @description The `next_cursor` of the previous page. */
                cursor?: components["schemas"]["ApiTokenId"];
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of API tokens. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Page_Token"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    create_token: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewToken"];
            };
        };
        responses: {
            /** @description The API token with its secret. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["TokenWithSecret"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    get_token: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The API token's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The API token. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Token"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    revoke_token: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The API token's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The updated API token. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Token"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    redeem_login_code: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["RedeemedCode"];
            };
        };
        responses: {
            /** @description The token. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["MadeUserToken"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["TOKEN_INVALID"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    list_webhook_deliveries: {
        parameters: {
            query?: {
                /** @description The maximum number of items per page. */
                limit?: components["schemas"]["Limit"];
                /** @description The `next_cursor` of the previous page. */
                cursor?: string;
                /** @description Only deliveries to this endpoint. */
                webhook?: components["schemas"]["DocumentId"];
                /** @description Only deliveries in this state. */
                state?: components["schemas"]["DeliveryState"];
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of deliveries. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Page_WebhookDelivery"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    get_webhook_delivery: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The delivery's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The delivery. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["WebhookDelivery"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    resend_webhook_delivery: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The delivery's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The pending delivery. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["WebhookDelivery"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    list_webhooks: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description All endpoints, the oldest first. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Webhooks"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    create_webhook: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path?: never;
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["NewWebhook"];
            };
        };
        responses: {
            /** @description The endpoint with its secret. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Webhook"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    get_webhook: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The endpoint's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The endpoint. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Webhook"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-NODE_SEALED"];
        };
    };
    remove_webhook: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The endpoint's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The endpoint is deleted. */
            204: {
                headers: {
                    [name: string]: unknown;
                };
                content?: never;
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    change_webhook: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
                /** @description The expected `ETag`. If the current version differs, the change fails with a conflict. */
                "If-Match"?: string;
            };
            path: {
                /** @description The endpoint's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["WebhookChange"];
            };
        };
        responses: {
            /** @description The updated endpoint. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Webhook"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    replay_webhook: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The endpoint's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody: {
            content: {
                "application/json": components["schemas"]["WebhookReplay"];
            };
        };
        responses: {
            /** @description The number of queued deliveries. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["WebhookReplayed"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    rotate_webhook_secret: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The endpoint's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["SecretRotation"];
            };
        };
        responses: {
            /** @description The endpoint with its new secret. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["Webhook"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
    test_webhook: {
        parameters: {
            query?: never;
            header?: {
                /** @description Makes the call idempotent: repeating it with the same key and body changes nothing and returns the same result. */
                "Idempotency-Key"?: string;
            };
            path: {
                /** @description The endpoint's id. */
                id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The pending delivery. */
            201: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["WebhookDelivery"];
                };
            };
            400: components["responses"]["INVALID_REQUEST"];
            401: components["responses"]["UNAUTHENTICATED"];
            403: components["responses"]["FORBIDDEN"];
            404: components["responses"]["NOT_FOUND"];
            408: components["responses"]["INVALID_REQUEST"];
            409: components["responses"]["CONFLICT-ALREADY_EXISTS-REQUEST_ID_REUSED-REQUEST_TOO_LATE"];
            413: components["responses"]["INVALID_REQUEST"];
            415: components["responses"]["INVALID_REQUEST"];
            429: components["responses"]["RATE_LIMITED"];
            500: components["responses"]["INTERNAL"];
            503: components["responses"]["NO_LEADER-OVERLOADED-MEMORY_FULL-NODE_SEALED"];
            504: components["responses"]["OUTCOME_UNKNOWN"];
        };
    };
}
