/* usher: holds a seat of a license while your program runs.
 *
 *     usher_options *options = usher_options_new();
 *     usher_options_set(options, "product_file", PRODUCT_FILE, NULL);
 *     usher_error *error = NULL;
 *     usher_seat *seat = usher_acquire(options, &error);
 *     if (!seat) puts(usher_error_text(error));
 *     ...
 *     usher_seat_close(seat);
 *
 * Texts are UTF-8, also paths on Windows. Arguments are copied. You own every returned pointer that is not const: free
 * a `char *` with usher_free, and an object with its own function. These accept NULL.
 *
 * A function with the argument `error` sets *error to NULL on success, and otherwise to an error that you free. Pass
 * NULL if you do not want it. A NULL object or text is an error, never a crash.
 *
 * Any thread may call any function. Calls on one object may overlap, except with the function that frees it.
 *
 * The library starts one thread for each seat, and another if it uses meters. It never calls your code, installs no
 * signal handlers, prints nothing and never ends the program. From the first seat on, it stays in memory, so that a
 * plug-in can be unloaded at any time. In the child of a fork, inherited seats are idle; close them there, which
 * releases nothing. On macOS, such a child uses neither the keychain nor the system's settings: give it ca_file and
 * HTTPS_PROXY if it needs them.
 *
 * Later versions only add functions, options and JSON members. */
#ifndef USHER_H
#define USHER_H

#include <stdbool.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

typedef struct usher_error usher_error;
typedef struct usher_options usher_options;
typedef struct usher_seat usher_seat;
typedef struct usher_login usher_login;
typedef struct usher_reservation usher_reservation;
typedef struct usher_working usher_working;

/* Pass this as a timeout to wait without a limit. */
#define USHER_FOREVER UINT32_MAX

/* The library's version, such as "0.3.0". */
const char *usher_version(void);

void usher_free(char *text);

/*
 * Returns the library's last 200 log messages since the first seat, one per line, for your support team. They contain
 * no secrets.
 */
char *usher_log(void);
/*
 * Returns one value of a JSON document from this library, as in usher_json_get(json, "/machines/0/id"). A string is
 * returned without its quotes. Returns NULL if the value is missing or null.
 */
char *usher_json_get(const char *json, const char *pointer);

/* Errors. The returned strings are valid until the error is freed, and are empty if the error is NULL. */

/*
 * The action that an error dialog should offer: "enter_key", "choose_computer", "renew", "sign_in", "retry" or
 * "contact_support".
 */
const char *usher_error_action(const usher_error *error);
/* The message for an error dialog, without error codes or field names. */
const char *usher_error_user_message(const usher_error *error);
/* What happened and what to do, with the details for a log or a terminal. */
const char *usher_error_text(const usher_error *error);
/* The stable error code, such as "SEAT_LIMIT_REACHED", for your program to compare. */
const char *usher_error_code(const usher_error *error);
/* An object with code, kind (such as "LimitReached"), text, message, remedy, action, user_message, date,
 * retryable, retry_after (seconds), http_status, request_id, limit, in_use, unit, wanted, rule, position,
 * explanation_url, renewal_url, and machines as usher_machines lists them. Members that do not apply are null. */
const char *usher_error_json(const usher_error *error);
void usher_error_free(usher_error *error);

/* Options. What you do not set comes from the variable in square brackets.
 *
 * Written by `make reference` from sdk/spec/interface.toml.
 *   license_key       the user's key [USHER_LICENSE_KEY]
 *   product_file      the text that usher product file prints: addresses, root, product and trial key. Variables then
 *                     have your prefix
 *   url               the server's addresses, separated by commas; if one fails, the next is used [USHER_URL]
 *   root              the text or the path of your vendor-root.json [USHER_ROOT]
 *   product           your product's code; tokens for other products are refused
 *   jwt_token         the user's token, if the plan counts users [USHER_JWT_TOKEN]
 *   hardware_id       a name for this machine; by default, a hash of its ids [USHER_FINGERPRINT]
 *   instance          a name for this process, if the plan counts processes [USHER_INSTANCE]
 *   state_dir         the directory of the stored token [USHER_STATE_DIR]
 *   ca_file           the only certificate authorities to trust [USHER_CACERT]
 *   timeout           the time for one attempt at one server; 10 seconds by default. Written as seconds
 *   acquire_timeout   the time for all attempts of an acquire; 30 seconds by default. Written as seconds
 *   app               your program's name, for the operator's list of sessions
 *   app_version       your program's version, for the same list
 *   released          the day of this build; it starts only if the license's updates cover that day. Written as
 *                     "2027-01-31"
 *   trial_key         the key of your trial; used while there is no license key and no activation
 *   keep_key          stores the key after a start, so that the user enters it once. It needs product. Without any key,
 *                     the error is KEY_REQUIRED. Written as "true" or "false"
 *   all_accounts      activates this computer for all of its accounts, as an installer does. It needs the key and an
 *                     administrator. Written as "true" or "false"
 *   replace           the id of a machine that is deactivated to free a seat for this machine
 *   use               the units and counted features of this job; it gets all of them or none. Written as
 *                     "cores=16,solver=1"
 *   wait              how long to wait in the queue if the license is full. Then the error is WAIT_TIMED_OUT. Written
 *                     as seconds
 *   project           the project that the use is charged to [USHER_PROJECT]
 * End of the generated part. */

usher_options *usher_options_new(void);
/*
 * Sets an option. If that fails, every later use of these options fails with the same error, so you need not check each
 * call.
 */
bool usher_options_set(usher_options *options, const char *name, const char *value, usher_error **error);
void usher_options_free(usher_options *options);

/* Seats. */

typedef enum usher_state {
    USHER_IDLE = 0,     /* Not acquired yet, or released. */
    USHER_ACTIVE = 1,   /* The seat is held: the server answers, or the seat is borrowed or activated. */
    USHER_DEGRADED = 2, /* No server answered the last call. The work may continue. */
    USHER_GRACE = 3,    /* The offline grace is running. The work may continue. */
    USHER_LOST = 4,     /* The seat is lost. */
    USHER_PAUSED = 5    /* The seat was released while idle. Only for programs that call usher_seat_working. */
} usher_state;

/* Acquires a seat, or returns NULL. An activated machine starts from its permit and does not wait for the network.
 * Otherwise, without a network, it uses a borrowed seat, or the stored token while its grace lasts. The options may be
 * freed afterwards. */
usher_seat *usher_acquire(const usher_options *options, usher_error **error);
/* Like usher_acquire, but does not wait for the server. Closing the seat cancels the acquire. */
usher_seat *usher_start(const usher_options *options, usher_error **error);
/* Waits for the result of usher_start: 1 if the seat was acquired, 0 if there is no result yet, -1 on an error. */
int usher_seat_wait(const usher_seat *seat, uint32_t timeout_ms, usher_error **error);
/*
 * With the option wait: waits for a new position in the queue, and returns it. Positions start at 1. Returns 0 after
 * the timeout, and -1 when usher_seat_wait has the result. Closing the seat leaves the queue.
 */
int64_t usher_seat_next_position(const usher_seat *seat, uint32_t timeout_ms);

usher_state usher_seat_state(const usher_seat *seat);
/*
 * Whether the licensed work may continue. If not, the error says why. If the seat ran out while the computer slept,
 * this asks the server once, for up to five seconds.
 */
bool usher_seat_check(const usher_seat *seat, usher_error **error);
/*
 * Marks work until the result is freed. Between such blocks, the seat is released after the plan's idle time. If it
 * is paused, this takes a seat again, or returns NULL before the work begins. Otherwise it makes no call. Blocks may
 * overlap, and may be freed after their seat.
 */
usher_working *usher_seat_working(const usher_seat *seat, usher_error **error);
void usher_working_free(usher_working *working);
/*
 * Asks the server for the license's current terms, for example after a purchase, and waits for the answer. After an
 * error the seat is still held, unless the server has ended it.
 */
bool usher_seat_refresh(const usher_seat *seat, usher_error **error);
/* Calls usher_deactivate with this seat's options. If the result is 1, the seat is released too. */
int usher_seat_deactivate(const usher_seat *seat, usher_error **error);
/*
 * Waits for the next state change. Returns 1 for a change, 0 after the timeout, and -1 if no more changes can come
 * because the seat was released or is lost permanently. Each of the last three arguments may be NULL. You free *reason,
 * which may be NULL. To end a wait on another thread, release the seat. A change of the license's terms is reported as
 * an event in which *previous equals *state.
 */
int usher_seat_next_event(const usher_seat *seat, uint32_t timeout_ms, usher_state *previous, usher_state *state,
                          usher_error **reason);

/* Entitlements. While no seat is held, there are none. */

/* Whether the entitlement is present and not 0, false, no or off. Use this function to turn a feature on. */
bool usher_seat_allows(const usher_seat *seat, const char *name);
/* Whether the entitlement is present, even as 0. */
bool usher_seat_has(const usher_seat *seat, const char *name);
int64_t usher_seat_integer(const usher_seat *seat, const char *name, int64_t otherwise);
/* Returns the value of a text entitlement, or NULL if the entitlement is missing or not a text. */
char *usher_seat_text(const usher_seat *seat, const char *name);

/* How much of a unit the seat holds, with counted features at their cost; 0 while no seat is held. */
uint64_t usher_seat_units(const usher_seat *seat, const char *unit);

/* Trials and dates. */
bool usher_seat_is_trial(const usher_seat *seat);
/* Whether the license has ended and runs in its late period. */
bool usher_seat_is_overdue(const usher_seat *seat);
/* The days until the trial or the license ends, rounded up; -1 if no end is stated. */
int64_t usher_seat_days_left(const usher_seat *seat);
/* The page where the user can buy or renew, or NULL. */
char *usher_seat_renewal_url(const usher_seat *seat);
/* For an updater: whether the license covers a build of this day, such as "2027-01-31". */
bool usher_seat_covers(const usher_seat *seat, const char *released, usher_error **error);

/* An object with state, reason (an error), entitlements, units, meters (names), position, session, activation, trial,
 * days_left, overdue, clock_set_back, updates_until, renewal_url, hardware_id, expires_at, offline_until, last_contact,
 * the signed token or permit as token, its chain, warnings (texts), and license with id, customer, product, plan,
 * plan_name, expires_at, licensee, seats, seats_in_use, key_hint and updates_until (a day). Times are seconds since
 * 1970. */
char *usher_seat_json(const usher_seat *seat);

/*
 * Releases the seat. Returns whether the server confirmed the release in time; otherwise the seat expires a few minutes
 * later. An activated machine keeps its seat. If the check of its permit is overdue, this call waits up to two seconds
 * for the check, at most once a day.
 */
bool usher_seat_release(const usher_seat *seat, uint32_t timeout_ms);
/* Releases the seat if it is still held, waits up to five seconds for the server, and frees it. Do not call it in
 * DllMain or in the destructor of a static object in a DLL, where Windows lets no thread end. */
void usher_seat_close(usher_seat *seat);

/* Meters count what your program consumes. An amount is from 0 to 2^53 - 1; any other, such as a converted negative
 * number, is the error CONFIGURATION. Spending and reserving need no server while this process holds enough of the
 * meter. Otherwise they wait for one attempt at each server. */

/* Counts the amount. After an error, such as METER_LIMIT_REACHED or METER_NOT_FOUND, nothing is counted. */
bool usher_seat_spend(const usher_seat *seat, const char *meter, uint64_t amount, usher_error **error);
/*
 * Sets the amount aside for work whose cost is known only afterwards, or returns NULL. A reservation that is still open
 * when its seat is released counts as used. It may be freed after its seat.
 */
usher_reservation *usher_seat_reserve(const usher_seat *seat, const char *meter, uint64_t amount, usher_error **error);
/*
 * Counts the real cost, and ends the reservation. It never fails for lack of credit or of a network, but only if the
 * cost is out of range or the reservation has ended. After a cost out of range, freeing counts the reserved amount.
 */
bool usher_reservation_used(const usher_reservation *reservation, uint64_t cost, usher_error **error);
/* States the running total of a stream, and keeps the reservation open. A total below an earlier one is refused. */
bool usher_reservation_so_far(const usher_reservation *reservation, uint64_t total, usher_error **error);
/* Counts the last running total and gives the rest back, unless the reservation has ended. A second call does nothing.
 */
void usher_reservation_free(usher_reservation *reservation);
/*
 * Asks the server for the meter's balance: an object with name, unlimited, allowance, used (in this period, by all
 * computers), left (without overage), held (set aside, and not in left), overage, overage_left, resets_at and
 * confirmed. A limit or a time that does not exist is null. Without a server, it is the last stored balance, left is
 * what this process can still spend, and confirmed is false.
 */
char *usher_seat_meter(const usher_seat *seat, const char *name, usher_error **error);

/* Checks the settings, the network, the clocks and the license, and returns a report without secrets. *ok says whether
 * a seat is possible; ok may be NULL. */
char *usher_doctor(const usher_options *options, bool *ok, usher_error **error);
/*
 * Like usher_doctor, but returns an object with ok and findings. Each finding has check, verdict, detail and remedy.
 */
char *usher_doctor_json(const usher_options *options, usher_error **error);

/* Activations. Use the options with which you acquire the seat; no seat is needed. */

/* The license's machines: an array of objects with id, name, os, activated_at, last_seen_at, probably_this, and
 * label, which is a line for a list. */
char *usher_machines(const usher_options *options, usher_error **error);
/*
 * Frees this machine's seat, and deletes its permits and the kept key. Returns 1 on success, 0 if there is neither a
 * paid permit nor a kept key, and -1 on an error. The server must be reachable. A running seat is lost within 20
 * seconds.
 */
int usher_deactivate(const usher_options *options, usher_error **error);
/* Deletes the key that keep_key has stored. */
bool usher_forget_key(const usher_options *options, usher_error **error);

/* Borrowing, for machines without a network. Use the options with which you acquire the seat. A loan is a JSON object
 * with session, product, plan and until. On an activation plan, the same functions activate the machine and return its
 * permit; session is then the activation's id, and until is null for an endless permit. */

/*
 * Turns the running seat into a loan of 1 to 365 days, if the license's rules allow that, and returns the loan. Its
 * unavailable_meters names the meters that will fail during the loan. After an error, the seat is as it was.
 */
char *usher_seat_borrow(const usher_seat *seat, uint32_t days, usher_error **error);
/* The request that the user enters in the portal. */
char *usher_borrow_request(const usher_options *options, usher_error **error);
/* Verifies and stores the file that answers the request, and returns the loan. */
char *usher_borrow_import(const usher_options *options, const char *path, usher_error **error);
/* The loan that is valid now. NULL without an error if there is none. */
char *usher_borrow_current(const usher_options *options, usher_error **error);
/*
 * Ends all loans on this machine, and returns their return codes, each followed by a line break. The server needs the
 * codes to free the seats.
 */
char *usher_borrow_return(const usher_options *options, usher_error **error);
/*
 * Sends one return code to the server. Returns 1 if the loan has ended, 0 if the server has no such loan, and -1 on an
 * error. The return code of a permit is entered in the portal instead.
 */
int usher_borrow_send(const usher_options *options, const char *code, usher_error **error);

/* Signing in, for plans that count users. Later seats send the stored token. */

usher_login *usher_login_start(const usher_options *options, usher_error **error);
/*
 * The URL to open in the browser, and a short code that the page also shows. Both are valid until the login is freed.
 */
const char *usher_login_url(const usher_login *login);
const char *usher_login_code(const usher_login *login);
/*
 * For a browser on another device: pass the URL at which the browser ended. Returns whether the URL belongs to this
 * login.
 */
bool usher_login_accept(const usher_login *login, const char *address);
/* Waits for the user, and returns their e-mail address. After the error LOGIN_TIMED_OUT it may be called again. */
char *usher_login_wait(const usher_login *login, uint32_t timeout_ms, usher_error **error);
void usher_login_free(usher_login *login);

#ifdef __cplusplus
}
#endif

#endif
