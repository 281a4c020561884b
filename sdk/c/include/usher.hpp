// usher for C++17: a header-only wrapper of usher.h, which has the rules for threads and the names of the options.
//
//     usher::Seat seat = usher::Options().set("product_file", product_file).acquire();
//     run(seat.allows("gpu"));
//
// Failures throw usher::Error. The destructor of a seat releases it.
#ifndef USHER_HPP
#define USHER_HPP

#if !defined(__cpp_exceptions) && !defined(_CPPUNWIND)
#error "usher.hpp needs exceptions. Without them, use usher.h."
#endif

#include <algorithm>
#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <sstream>
#include <stdexcept>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "usher.h"

namespace usher {

enum class State {
    Idle = USHER_IDLE,
    Active = USHER_ACTIVE,
    Degraded = USHER_DEGRADED,
    Grace = USHER_GRACE,
    Lost = USHER_LOST,
    Paused = USHER_PAUSED
};

// Whether the licensed work may continue.
constexpr bool is_entitled(State state) noexcept { return state != State::Idle && state != State::Lost; }

using Timeout = std::chrono::milliseconds;
// The parentheses and the #ifndef are needed because windows.h defines a macro `max`, and Qt a macro `forever`.
inline constexpr Timeout no_timeout = (Timeout::max)();
#ifndef forever
inline constexpr Timeout forever = no_timeout;
#endif

// The action that an error dialog should offer.
enum class Action { EnterKey, ChooseComputer, Renew, SignIn, Retry, ContactSupport };

// A machine on which the license is activated. Pass `id` as the option "replace", and show `label` in a list.
struct Machine {
    std::string id;
    std::string label;
    bool probably_this;
};

// What an about box shows. The server signs only the product, the plan and the end of updates.
struct License {
    std::string id;
    std::string product;
    std::string plan;
    std::optional<std::string> plan_name;
    std::optional<std::string> licensee;
    std::optional<int64_t> seats;
    std::optional<int64_t> seats_in_use;
    std::optional<std::string> key_hint;
    // A day, such as "2027-01-31".
    std::optional<std::string> updates_until;
};

// The balance of a meter. usher_seat_meter explains the members.
struct Balance {
    std::string name;
    bool unlimited;
    std::optional<int64_t> allowance;
    int64_t used;
    std::optional<int64_t> left;
    int64_t held;
    int64_t overage;
    std::optional<int64_t> overage_left;
    std::optional<std::chrono::system_clock::time_point> resets_at;
    bool confirmed;
};

// An amount of a meter, from any integer type. A floating-point number does not compile, because it would be cut off.
class Amount {
  public:
    template <class Integer, std::enable_if_t<std::is_integral_v<Integer>, int> = 0>
    constexpr Amount(Integer amount) noexcept : amount_(static_cast<uint64_t>(amount)) {}
    [[nodiscard]] constexpr uint64_t get() const noexcept { return amount_; }

  private:
    uint64_t amount_;
};

namespace detail {

template <class T> using Owned = std::unique_ptr<T, void (*)(T *)>;

inline std::optional<std::string> adopt(char *text) {
    const Owned<char> owned(text, usher_free);
    return text != nullptr ? std::optional<std::string>(text) : std::nullopt;
}

inline std::optional<std::string> get(const std::string &json, const std::string &pointer) {
    return adopt(usher_json_get(json.c_str(), pointer.c_str()));
}

inline std::optional<int64_t> integer(const std::string &json, const std::string &pointer) {
    const auto digits = get(json, pointer);
    return digits ? std::optional<int64_t>(std::stoll(*digits)) : std::nullopt;
}

inline std::vector<std::string> items(const std::string &json, const std::string &pointer) {
    std::vector<std::string> all;
    while (auto item = get(json, pointer + '/' + std::to_string(all.size()))) {
        all.push_back(*std::move(item));
    }
    return all;
}

inline std::vector<Machine> machines(const std::string &json, const std::string &pointer) {
    std::vector<Machine> all;
    for (const std::string &one : items(json, pointer)) {
        all.push_back(
            {get(one, "/id").value_or(""), get(one, "/label").value_or(""), get(one, "/probably_this") == "true"});
    }
    return all;
}

} // namespace detail

// Returns the library's last log messages, for your support team.
inline std::string log() { return detail::adopt(usher_log()).value_or(""); }

// what() says what happened and what to do, with the details for a log or a terminal.
class Error : public std::runtime_error {
  public:
    explicit Error(std::shared_ptr<usher_error> error)
        : std::runtime_error(usher_error_text(error.get())), error_(std::move(error)) {}
    [[nodiscard]] std::string code() const { return usher_error_code(error_.get()); }
    [[nodiscard]] Action action() const {
        const std::map<std::string, Action> named{{"enter_key", Action::EnterKey},
                                                  {"choose_computer", Action::ChooseComputer},
                                                  {"renew", Action::Renew},
                                                  {"sign_in", Action::SignIn},
                                                  {"retry", Action::Retry}};
        const auto found = named.find(usher_error_action(error_.get()));
        return found == named.end() ? Action::ContactSupport : found->second;
    }
    // The message for an error dialog, without error codes or field names.
    [[nodiscard]] std::string user_message() const { return usher_error_user_message(error_.get()); }
    // The day on which the license, the trial or the updates ended, or on which a used-up meter resets.
    [[nodiscard]] std::optional<std::string> date() const { return detail::get(json(), "/date"); }
    [[nodiscard]] std::optional<std::string> renewal_url() const { return detail::get(json(), "/renewal_url"); }
    [[nodiscard]] std::vector<Machine> machines() const { return detail::machines(json(), "/machines"); }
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

inline std::optional<Error> adopt(usher_error *error) {
    return error != nullptr ? std::optional(Error({error, usher_error_free})) : std::nullopt;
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

// An amount of a meter that is set aside. Call used() with the real cost; otherwise the destructor gives the amount
// back. It counts as used after a refused cost, or if it is still open when its seat is released.
class Reservation {
  public:
    explicit Reservation(usher_reservation *reservation) noexcept : reservation_(reservation, usher_reservation_free) {}

    // Counts the real cost, and ends the reservation. It never fails for lack of credit or of a network.
    void used(Amount cost) { detail::call(usher_reservation_used, reservation_.get(), cost.get()); }
    // States the running total of a stream. The destructor counts the last one.
    void so_far(Amount total) { detail::call(usher_reservation_so_far, reservation_.get(), total.get()); }

  private:
    detail::Owned<usher_reservation> reservation_;
};

// Work that needs the seat, from Seat::working() until the destructor.
using Working = detail::Owned<usher_working>;

class Seat {
  public:
    explicit Seat(usher_seat *seat) noexcept : seat_(seat, usher_seat_close) {}

    // Waits for the result of Options::start. Returns false if there is none yet.
    [[nodiscard]] bool wait(Timeout timeout) const {
        return detail::call(usher_seat_wait, get(), detail::milliseconds(timeout)) == 1;
    }
    // Waits for a new position in the queue. Returns std::nullopt after the timeout, or when wait() has the result.
    [[nodiscard]] std::optional<int64_t> next_position(Timeout timeout = no_timeout) const noexcept {
        const int64_t position = usher_seat_next_position(get(), detail::milliseconds(timeout));
        return position > 0 ? std::optional(position) : std::nullopt;
    }
    [[nodiscard]] State state() const noexcept { return static_cast<State>(usher_seat_state(get())); }
    // Throws unless the licensed work may continue.
    void check() const { detail::call(usher_seat_check, get()); }
    // Marks work until the result is destroyed. If the seat is paused, takes one again or throws.
    [[nodiscard]] Working working() const { return {detail::call(usher_seat_working, get()), usher_working_free}; }
    // Turns the seat into a loan, if the license's rules allow that. Returns the loan as JSON, as in usher.h.
    std::string borrow(uint32_t days) { return detail::text(usher_seat_borrow, seat_.get(), days); }
    // Asks the server for the license's current terms, for example after a purchase, and waits for the answer.
    void refresh() const { detail::call(usher_seat_refresh, get()); }
    // Deactivates this machine and releases the seat. Returns false if there is neither a paid permit nor a kept key.
    [[nodiscard]] bool deactivate() const { return detail::call(usher_seat_deactivate, get()) == 1; }
    // Problems that did not end the seat, such as an activation that cannot be saved.
    [[nodiscard]] std::vector<std::string> warnings() const { return detail::items(json(), "/warnings"); }

    [[nodiscard]] std::optional<License> license() const {
        const auto found = detail::get(json(), "/license");
        if (!found) {
            return std::nullopt;
        }
        const auto text = [&](const char *pointer) { return detail::get(*found, pointer); };
        const auto count = [&](const char *pointer) { return detail::integer(*found, pointer); };
        return License{text("/id").value_or(""),   text("/product").value_or(""),
                       text("/plan").value_or(""), text("/plan_name"),
                       text("/licensee"),          count("/seats"),
                       count("/seats_in_use"),     text("/key_hint"),
                       text("/updates_until")};
    }

    // Waits for the next state change. Returns std::nullopt after the timeout, or when no more changes can come.
    [[nodiscard]] std::optional<StateChange> next_event(Timeout timeout = no_timeout) const {
        usher_state previous = USHER_IDLE;
        usher_state state = USHER_IDLE;
        usher_error *reason = nullptr;
        if (usher_seat_next_event(get(), detail::milliseconds(timeout), &previous, &state, &reason) != 1) {
            return std::nullopt;
        }
        return StateChange{static_cast<State>(previous), static_cast<State>(state), detail::adopt(reason)};
    }

    // Whether the entitlement is present and not 0, false, no or off. Use this function to turn a feature on.
    [[nodiscard]] bool allows(const std::string &name) const noexcept { return usher_seat_allows(get(), name.c_str()); }
    // Whether the entitlement is present, even as 0.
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

    // The names of the license's meters, without a call.
    [[nodiscard]] std::vector<std::string> meters() const { return detail::items(json(), "/meters"); }
    // Counts the amount, or throws and counts nothing.
    void spend(const std::string &meter, Amount amount) const {
        detail::call(usher_seat_spend, get(), meter.c_str(), amount.get());
    }
    // Sets the amount aside for work whose cost is known only afterwards.
    [[nodiscard]] Reservation reserve(const std::string &meter, Amount amount) const {
        return Reservation(detail::call(usher_seat_reserve, get(), meter.c_str(), amount.get()));
    }
    // Asks the server for the meter's balance. Without a server, returns the last stored one.
    [[nodiscard]] Balance meter(const std::string &name) const {
        const std::string found = detail::text(usher_seat_meter, get(), name.c_str());
        Balance balance{};
        balance.name = detail::get(found, "/name").value_or("");
        balance.unlimited = detail::get(found, "/unlimited") == "true";
        balance.allowance = detail::integer(found, "/allowance");
        balance.used = detail::integer(found, "/used").value_or(0);
        balance.left = detail::integer(found, "/left");
        balance.held = detail::integer(found, "/held").value_or(0);
        balance.overage = detail::integer(found, "/overage").value_or(0);
        balance.overage_left = detail::integer(found, "/overage_left");
        if (const auto seconds = detail::integer(found, "/resets_at")) {
            balance.resets_at.emplace(std::chrono::seconds(*seconds));
        }
        balance.confirmed = detail::get(found, "/confirmed") == "true";
        return balance;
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

    // Releases the seat. Returns whether the server confirmed the release in time.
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
    Options &set(const std::string &name, const std::string &value) & {
        detail::call(usher_options_set, get(), name.c_str(), value.c_str());
        return *this;
    }
    Options set(const std::string &name, const std::string &value) && { return std::move(set(name, value)); }

    // Requests units and counted features for this job, as in use({{"cores", 16}, {"solver", 1}}). The job gets all of
    // them or none.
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

    // Returns the license's machines as JSON, in the format of usher_machines.
    [[nodiscard]] std::string machines() const { return detail::text(usher_machines, get()); }
    [[nodiscard]] std::vector<Machine> list_machines() const { return detail::machines(machines(), ""); }
    // Returns false if this machine has neither a paid permit nor a kept key.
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
