/* A program as it was built for a release: test_released.py compiles it with that release's header. It takes a seat,
 * prints what it got, and releases it. With the argument "deactivate", it deactivates the machine instead. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <usher.h>

static int fail(usher_error *error) {
    (void)fprintf(stderr, "%s\n", usher_error_code(error));
    usher_error_free(error);
    return 1;
}

static int work(const usher_options *options) {
    usher_error *error = NULL;
    usher_seat *seat = usher_acquire(options, &error);
    if (!seat) {
        return fail(error);
    }
    char *edition = usher_seat_text(seat, "edition");
    printf("active=%d gpu=%d projects=%" PRId64 " edition=%s\n", usher_seat_state(seat) == USHER_ACTIVE,
           usher_seat_has(seat, "gpu"), usher_seat_integer(seat, "projects", -1), edition ? edition : "none");
    usher_free(edition);
    usher_seat_release(seat, USHER_FOREVER);
    printf("idle=%d\n", usher_seat_state(seat) == USHER_IDLE);
    usher_seat_close(seat);
    return 0;
}

static int deactivate(const usher_options *options) {
    usher_error *error = NULL;
    const int result = usher_deactivate(options, &error);
    if (result < 0) {
        return fail(error);
    }
    printf("deactivated=%d\n", result);
    return 0;
}

int main(int count, char **arguments) {
    usher_options *options = usher_options_new();
    usher_options_set(options, "app", "released", NULL);
    const int status = count > 1 && strcmp(arguments[1], "deactivate") == 0 ? deactivate(options) : work(options);
    usher_options_free(options);
    return status;
}
