/* Studio in a terminal: a trial, a key, choosing a computer, checking now, deactivating, and activating by file. */
#include <stdio.h>
#include <string.h>
#include <usher.h>

#define TEXT(...) #__VA_ARGS__
#define IS(one, other) (strcmp(one, other) == 0)

static const char product_file[] = TEXT({"…"}); /* Paste what `usher product file` prints. */
static const char *const next[][2] = {
    {"enter_key", "Type a license key."},
    {"choose_computer", "Type the id of the computer to replace."},
    {"renew", "Buy or renew, then press Enter; or type a license key."},
    {"sign_in", "Type login."},
    {"retry", "Press Enter to try again. If this computer has no network, type file."},
    {"contact_support", "Type support for a report, or a license key."},
};

/* Prints and frees a string that the library returned. Returns false if `text` is NULL. */
static bool say(const char *before, char *text, const char *after) {
    const bool printed = text && printf("%s%s%s", before, text, after) > 0;
    usher_free(text);
    return printed;
}

static bool say_item(const char *json, const char *list, int index, const char *member, const char *after) {
    char pointer[64];
    (void)snprintf(pointer, sizeof pointer, "/%s/%d%s", list, index, member); // NOLINT: the size is given
    return say("", usher_json_get(json, pointer), after);
}

static const char *ask(const char *question) {
    static char line[4096];
    if (printf("%s", question) < 0 || fflush(stdout) != 0 || !fgets(line, sizeof line, stdin)) {
        return "quit";
    }
    line[strcspn(line, "\r\n")] = '\0';
    return line;
}

static void about(const usher_seat *seat) {
    char *json = usher_seat_json(seat);
    if (usher_seat_is_trial(seat)) {
        say("Trial: ", usher_json_get(json, "/days_left"), " days left.\n");
    } else {
        if (!say("Licensed to ", usher_json_get(json, "/license/licensee"), ": ")) {
            printf("Licensed to you: ");
        }
        say("", usher_json_get(json, "/license/plan_name"), "");
        char *seats = usher_json_get(json, "/license/seats");
        if (say(", ", usher_json_get(json, "/license/seats_in_use"), " of ")) {
            printf("%s in use", seats && strlen(seats) < strlen("10000000") ? seats : "unlimited");
        }
        printf(".\n");
        usher_free(seats);
    }
    for (int at = 0; say_item(json, "warnings", at, "", "\n"); at++) {
    }
    puts("Type a license key, check, deactivate or quit.");
    usher_free(json);
}

static void explain(const usher_error *error) {
    puts(usher_error_user_message(error));
    for (int at = 0; say_item(usher_error_json(error), "machines", at, "/id", "  "); at++) {
        say_item(usher_error_json(error), "machines", at, "/label", "\n");
    }
    for (size_t at = 0; at < sizeof next / sizeof *next; at++) {
        if (IS(next[at][0], usher_error_action(error))) {
            puts(next[at][1]);
        }
    }
}

int main(void) {
    usher_options *options = usher_options_new();
    usher_options_set(options, "product_file", product_file, NULL);
    usher_options_set(options, "released", "2026-12-01", NULL);
    usher_options_set(options, "keep_key", "true", NULL);
    usher_options_set(options, "acquire_timeout", "5", NULL);
    usher_seat *seat = NULL;
    char typed[4096] = ""; /* Keeps a step that has failed, so that Enter repeats it. */
    for (const char *line = ""; !IS(line, "quit"); line = ask("> ")) {
        if (*line) {
            (void)snprintf(typed, sizeof typed, "%s", line); // NOLINT: the size is given
        }
        usher_error *error = NULL;
        const bool is_computer = strncmp(typed, "act_", 4) == 0;
        const bool only_checks = IS(typed, "check") && usher_seat_check(seat, NULL);
        usher_options_set(options, "replace", is_computer ? typed : "", NULL);
        if (IS(typed, "check")) {
            (void)(only_checks && usher_seat_refresh(seat, &error));
        } else if (IS(typed, "deactivate")) {
            (void)(seat && usher_seat_deactivate(seat, &error));
        } else if (IS(typed, "support")) {
            say("", usher_doctor(options, NULL, &error), "\n");
        } else if (IS(typed, "file")) {
            if (say("Enter this in the portal: ", usher_borrow_request(options, &error), "\n")) {
                usher_free(usher_borrow_import(options, ask("The permit's file> "), &error));
            }
        } else if (IS(typed, "login")) {
            usher_login *page = usher_login_start(options, &error);
            if (page) {
                printf("Open %s and compare the code %s.\n", usher_login_url(page), usher_login_code(page));
                (void)fflush(stdout);
                usher_free(usher_login_wait(page, 300000, &error));
            }
            usher_login_free(page);
        } else if (*typed && !is_computer) {
            usher_options_set(options, "license_key", typed, NULL);
        }
        const bool is_unfinished = error || is_computer;
        usher_seat *started = error || only_checks ? NULL : usher_acquire(options, &error);
        if (started || IS(usher_error_action(error), "enter_key")) {
            usher_options_set(options, "license_key", "", NULL);
        }
        if (started) {
            usher_seat_close(seat);
            seat = started;
        }
        if (!is_unfinished || !IS(usher_error_action(error), "retry")) {
            typed[0] = '\0';
        }
        error ? explain(error) : about(seat);
        usher_error_free(error);
    }
    usher_seat_close(seat);
    usher_options_free(options);
    return 0;
}
