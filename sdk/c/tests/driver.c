/* The driver for the conformance cases. sdk/spec/README.md describes the commands. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "clock.h"

static const char *const STATES[] = {"idle", "active", "degraded", "grace", "lost", "paused"};

static usher_options *options;
static usher_seat *seat;
static usher_login *login;
static usher_reservation *reservation;
static usher_working *blocks[8];
static int open_blocks;
static usher_error *error;
static char *words[4];

static bool is(const char *command) { return strcmp(words[0], command) == 0; }
static double number(int at) { return strtod(words[at], NULL); }
static uint32_t milliseconds(void) { return (uint32_t)(number(1) * 1000); }

/* A word that is no whole number becomes an amount that the library refuses. */
static uint64_t amount(int at) {
    char *rest;
    uint64_t whole = strtoull(words[at], &rest, 10);
    return *rest ? UINT64_MAX : whole;
}

/* Prints a string from the library between `before` and `after`, and frees it. */
static void print(const char *before, char *text, const char *after) {
    if (!error) {
        printf("%s%s%s", before, text ? text : "{\"session\":null}", after);
    }
    usher_free(text);
}

static void print_flag(const char *name, int result) {
    if (!error) {
        printf("{\"%s\":%s}", name, result ? "true" : "false");
    }
}

static void print_event(void) {
    usher_state previous, state;
    usher_error *reason;
    if (usher_seat_next_event(seat, milliseconds(), &previous, &state, &reason) != 1) {
        printf("{}");
        return;
    }
    printf("{\"previous\":\"%s\",\"state\":\"%s\",\"reason\":%s}", STATES[previous], STATES[state],
           reason ? usher_error_json(reason) : "null");
    usher_error_free(reason);
}

static void print_position(void) {
    int64_t position = usher_seat_next_position(seat, milliseconds());
    if (position > 0) {
        printf("{\"position\":%d}", (int)position);
    } else {
        printf("{}");
    }
}

static void print_codes(char *codes) {
    if (codes) {
        printf("{\"codes\":[");
        for (char *code = strtok(codes, "\n"); code; code = strtok(NULL, "\n")) {
            printf("%s\"%s\"", code == codes ? "" : ",", code);
        }
        printf("]}");
    }
    usher_free(codes);
}

static bool deactivate(void) {
    return (usher_seat_check(seat, NULL) ? usher_seat_deactivate(seat, &error) : usher_deactivate(options, &error)) ==
           1;
}

/* Runs a command that has no result. Returns false for any other command. */
static bool act(void) {
    if (is("set")) {
        usher_options_set(options, words[1], words[2], &error);
    } else if (is("clock")) {
        usher_test_clock(options, number(1), number(2), words[3]);
    } else if (is("advance")) {
        usher_test_advance(number(1));
    } else if (is("wall")) {
        usher_test_set_wall(number(1));
    } else if (is("hardware")) {
        usher_test_hardware(options, words[1], words[2], words[3]);
    } else if (is("forget-key")) {
        usher_forget_key(options, &error);
    } else if (is("acquire") || is("start")) {
        usher_seat_close(seat);
        seat = is("start") ? usher_start(options, &error) : usher_acquire(options, &error);
    } else if (is("refresh")) {
        usher_seat_refresh(seat, &error);
    } else if (is("check")) {
        usher_seat_check(seat, &error);
    } else if (is("work")) {
        blocks[open_blocks] = usher_seat_working(seat, &error);
        open_blocks += error == NULL;
    } else if (is("rest")) {
        usher_working_free(blocks[--open_blocks]);
    } else if (is("so-far")) {
        usher_reservation_so_far(reservation, amount(1), &error);
    } else if (is("spend")) {
        usher_seat_spend(seat, words[1], amount(2), &error);
    } else if (is("reserve")) {
        usher_reservation *made = usher_seat_reserve(seat, words[1], amount(2), &error);
        reservation = made ? made : reservation;
    } else if (is("used")) {
        usher_reservation_used(reservation, amount(1), &error);
    } else if (is("unreserve")) {
        usher_reservation_free(reservation);
    } else if (is("cancel")) {
        usher_seat_close(seat);
        seat = NULL;
    } else if (is("release")) {
        usher_seat_release(seat, milliseconds());
    } else {
        return false;
    }
    return true;
}

static void answer(void) {
    if (act()) {
        printf("%s", error ? "" : "{}");
    } else if (is("wait")) {
        print_flag("started", usher_seat_wait(seat, milliseconds(), &error));
    } else if (is("position")) {
        print_position();
    } else if (is("state")) {
        print("", usher_seat_json(seat), "");
    } else if (is("event")) {
        print_event();
    } else if (is("allows")) {
        print_flag("allows", usher_seat_allows(seat, words[1]));
    } else if (is("covers")) {
        print_flag("covers", usher_seat_covers(seat, words[1], &error));
    } else if (is("meter")) {
        print("", usher_seat_meter(seat, words[1], &error), "");
    } else if (is("machines")) {
        print("{\"machines\":", usher_machines(options, &error), "}");
    } else if (is("deactivate")) {
        print_flag("deactivated", deactivate());
    } else if (is("borrow")) {
        print("", usher_seat_borrow(seat, (uint32_t)number(1), &error), "");
    } else if (is("borrow-request")) {
        print("{\"request\":\"", usher_borrow_request(options, &error), "\"}");
    } else if (is("borrow-import")) {
        print("", usher_borrow_import(options, words[1], &error), "");
    } else if (is("borrow-current")) {
        print("", usher_borrow_current(options, &error), "");
    } else if (is("borrow-return")) {
        print_codes(usher_borrow_return(options, &error));
    } else if (is("borrow-send")) {
        print_flag("returned", usher_borrow_send(options, words[1], &error));
    } else if (is("doctor")) {
        print("", usher_doctor_json(options, &error), "");
    } else if (is("login")) {
        usher_login_free(login);
        login = usher_login_start(options, &error);
        if (login) {
            printf("{\"url\":\"%s\",\"code\":\"%s\"}", usher_login_url(login), usher_login_code(login));
        }
    } else if (is("login-finish")) {
        usher_login_accept(login, words[1]);
        print("{\"email\":\"", usher_login_wait(login, 60000, &error), "\"}");
    } else {
        abort();
    }
}

int main(void) {
    static char line[65536];
    options = usher_options_new();
    while (fgets(line, sizeof line, stdin)) {
        line[strcspn(line, "\r\n")] = '\0';
        char *rest = line;
        for (int at = 0; at < 4; at++) {
            words[at] = rest;
            rest += strcspn(rest, "\t");
            if (*rest) {
                *rest++ = '\0';
            }
        }
        answer();
        if (error) {
            printf("{\"error\":%s}", usher_error_json(error));
            usher_error_free(error);
            error = NULL;
        }
        printf("\n");
        (void)fflush(stdout);
    }
    usher_login_free(login);
    usher_seat_close(seat);
    usher_options_free(options);
    return 0;
}
