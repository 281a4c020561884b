// usher for C++17: a header-only wrapper of usher.h, which has the rules for threads and the names of the options.
//
//     usher::Seat seat = usher::Options().set("root", vendor_root).acquire();
//     run(seat.has("gpu"));
//
// Failures throw usher::Error. The destructor of a seat releases it.
#ifndef USHER_HPP
#define USHER_HPP

#include <algorithm>
#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <sstream>
#include <stdexcept>
#include <string>
#include <vector>

#include "usher.h"

namespace usher {

enum class State {
    Idle = USHER_IDLE,
    Active = USHER_ACTIVE,
    Degraded = USHER_DEGRADED,
    Grace = USHER_GRACE,
    Lost = USHER_LOST
};

// Whether the licensed work may continue.
constexpr bool is_entitled(State state) noexcept { return state != State::Idle && state != State::Lost; }

using Timeout = std::chrono::milliseconds;
inline constexpr Timeout forever = Timeout::max();

// what() says what happened and what to do, for your user.
class Error : public std::runtime_error {
  public:
    explicit Error(std::shared_ptr<usher_error> error)
        : std::runtime_error(usher_error_text(error.get())), error_(std::move(error)) {}
    [[nodiscard]] std::string code() const { return usher_error_code(error_.get()); }
    [[nodiscard]] std::string json() const { return usher_error_json(error_.get()); }

  private:
    std::shared_ptr<usher_error> error_;
};

struct StateChange {
    State previous;
    State state;
    std::optional<Error> reason;
};

struct Diagnosis {
    bool ok;
    std::string report;
};

namespace detail {

template <class T> using Owned = std::unique_ptr<T, void (*)(T *)>;

inline std::optional<Error> adopt(usher_error *error) {
    return error != nullptr ? std::optional(Error({error, usher_error_free})) : std::nullopt;
}

inline std::optional<std::string> adopt(char *text) {
    const Owned<char> owned(text, usher_free);
    return text != nullptr ? std::optional<std::string>(text) : std::nullopt;
}

template <class Function, class... Arguments> auto call(Function function, Arguments... arguments) {
    usher_error *error = nullptr;
    auto result = function(arguments..., &error);
    if (error != nullptr) {
        throw Error({error, usher_error_free});
    }
    return result;
}

template <class... Arguments> std::string text(Arguments... arguments) {
    return adopt(call(arguments...)).value_or("");
}

constexpr uint32_t milliseconds(Timeout timeout) noexcept {
    return static_cast<uint32_t>(std::clamp<Timeout::rep>(timeout.count(), 0, USHER_FOREVER));
}

} // namespace detail

class Seat {
  public:
    explicit Seat(usher_seat *seat) noexcept : seat_(seat, usher_seat_close) {}

    // Waits for the result of Options::start. Returns false if there is none yet.
    [[nodiscard]] bool wait(Timeout timeout) const {
        return detail::call(usher_seat_wait, get(), detail::milliseconds(timeout)) == 1;
    }
    // Waits for a new position in the queue. Nothing after the timeout, or when wait() has the result.
    [[nodiscard]] std::optional<int64_t> next_position(Timeout timeout = forever) const noexcept {
        const int64_t position = usher_seat_next_position(get(), detail::milliseconds(timeout));
        return position > 0 ? std::optional(position) : std::nullopt;
    }
    [[nodiscard]] State state() const noexcept { return static_cast<State>(usher_seat_state(get())); }
    // Throws unless the licensed work may continue.
    void check() const { detail::call(usher_seat_check, get()); }

    // Nothing after the timeout, or when no more changes can come.
    [[nodiscard]] std::optional<StateChange> next_event(Timeout timeout = forever) const {
        usher_state previous = USHER_IDLE;
        usher_state state = USHER_IDLE;
        usher_error *reason = nullptr;
        if (usher_seat_next_event(get(), detail::milliseconds(timeout), &previous, &state, &reason) != 1) {
            return std::nullopt;
        }
        return StateChange{static_cast<State>(previous), static_cast<State>(state), detail::adopt(reason)};
    }

    [[nodiscard]] bool has(const std::string &name) const noexcept { return usher_seat_has(get(), name.c_str()); }
    [[nodiscard]] int64_t integer(const std::string &name, int64_t otherwise) const noexcept {
        return usher_seat_integer(get(), name.c_str(), otherwise);
    }
    [[nodiscard]] std::optional<std::string> text(const std::string &name) const {
        return detail::adopt(usher_seat_text(get(), name.c_str()));
    }

    // How much of a unit the seat holds.
    [[nodiscard]] uint64_t units(const std::string &unit) const noexcept {
        return usher_seat_units(get(), unit.c_str());
    }

    [[nodiscard]] bool is_trial() const noexcept { return usher_seat_is_trial(get()); }
    [[nodiscard]] bool is_overdue() const noexcept { return usher_seat_is_overdue(get()); }
    [[nodiscard]] std::optional<int64_t> days_left() const noexcept {
        const int64_t days = usher_seat_days_left(get());
        return days >= 0 ? std::optional(days) : std::nullopt;
    }
    [[nodiscard]] std::optional<std::string> renewal_url() const {
        return detail::adopt(usher_seat_renewal_url(get()));
    }
    // Whether the license covers a build of this day, such as "2027-01-31".
    [[nodiscard]] bool covers(const std::string &released) const {
        return detail::call(usher_seat_covers, get(), released.c_str());
    }

    [[nodiscard]] std::string json() const { return detail::adopt(usher_seat_json(get())).value_or("null"); }

    // Returns whether the server confirmed it in time.
    bool release(Timeout timeout = std::chrono::seconds(5)) noexcept {
        return usher_seat_release(seat_.get(), detail::milliseconds(timeout));
    }

    [[nodiscard]] const usher_seat *get() const noexcept { return seat_.get(); }

  private:
    detail::Owned<usher_seat> seat_;
};

class Login {
  public:
    explicit Login(usher_login *login) noexcept : login_(login, usher_login_free) {}

    [[nodiscard]] std::string url() const { return usher_login_url(login_.get()); }
    [[nodiscard]] std::string code() const { return usher_login_code(login_.get()); }
    bool accept(const std::string &address) noexcept { return usher_login_accept(login_.get(), address.c_str()); }
    // Returns the user's e-mail address.
    std::string wait(Timeout timeout) {
        return detail::text(usher_login_wait, login_.get(), detail::milliseconds(timeout));
    }

  private:
    detail::Owned<usher_login> login_;
};

class Options {
  public:
    Options &set(const std::string &name, const std::string &value) {
        detail::call(usher_options_set, get(), name.c_str(), value.c_str());
        return *this;
    }

    // The units and counted features of this job, as in use({{"cores", 16}, {"solver", 1}}). It gets all or none.
    Options &use(const std::map<std::string, int64_t> &counts) {
        std::string text;
        for (const auto &[name, count] : counts) {
            text += name + '=' + std::to_string(count) + ',';
        }
        return set("use", text);
    }
    // How long to wait in the queue if the license is full.
    Options &wait(Timeout time) { return set("wait", std::to_string(time.count()) + "e-3"); }

    [[nodiscard]] Seat acquire() const { return Seat(detail::call(usher_acquire, get())); }
    [[nodiscard]] Seat start() const { return Seat(detail::call(usher_start, get())); }
    [[nodiscard]] Login login() const { return Login(detail::call(usher_login_start, get())); }

    [[nodiscard]] Diagnosis doctor() const {
        Diagnosis diagnosis{};
        diagnosis.report = detail::text(usher_doctor, get(), &diagnosis.ok);
        return diagnosis;
    }
    [[nodiscard]] std::string doctor_json() const { return detail::text(usher_doctor_json, get()); }

    // The machines are JSON, as in usher.h.
    [[nodiscard]] std::string machines() const { return detail::text(usher_machines, get()); }
    // Returns false if this machine has no permit.
    [[nodiscard]] bool deactivate() const { return detail::call(usher_deactivate, get()) == 1; }
    void forget_key() const { detail::call(usher_forget_key, get()); }

    // Loans are JSON, as in usher.h.
    [[nodiscard]] std::string borrow_request() const { return detail::text(usher_borrow_request, get()); }
    [[nodiscard]] std::string borrow_import(const std::string &path) const {
        return detail::text(usher_borrow_import, get(), path.c_str());
    }
    [[nodiscard]] std::optional<std::string> borrow_current() const {
        return detail::adopt(detail::call(usher_borrow_current, get()));
    }
    [[nodiscard]] bool borrow_send(const std::string &code) const {
        return detail::call(usher_borrow_send, get(), code.c_str()) == 1;
    }
    [[nodiscard]] std::vector<std::string> borrow_return() const {
        std::istringstream lines(detail::text(usher_borrow_return, get()));
        std::vector<std::string> codes;
        for (std::string code; std::getline(lines, code);) {
            codes.push_back(code);
        }
        return codes;
    }

    [[nodiscard]] usher_options *get() const noexcept { return options_.get(); }

  private:
    detail::Owned<usher_options> options_{usher_options_new(), usher_options_free};
};

} // namespace usher

#endif
