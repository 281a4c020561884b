// The driver for the conformance cases, on the C++ wrapper. sdk/spec/README.md describes the commands.
#include <array>
#include <cstdlib>
#include <functional>
#include <iostream>
#include <map>
#include <usher.hpp>

#include "clock.h"

namespace {

std::string quoted(const std::string &text) { return '"' + text + '"'; }
std::string member(const std::string &name, const std::string &json) { return '{' + quoted(name) + ':' + json + '}'; }
std::string flag(const std::string &name, bool value) { return member(name, value ? "true" : "false"); }

std::string named(usher::State state) {
    return quoted(std::array{"idle", "active", "degraded", "grace", "lost", "paused"}.at(static_cast<size_t>(state)));
}

class Driver {
  public:
    std::string answer(const std::string &line) {
        std::istringstream parts(line);
        for (std::string &word : words_) {
            word.clear();
            std::getline(parts, word, '\t');
        }
        try {
            return act() ? "{}" : ask();
        } catch (const usher::Error &error) {
            return member("error", error.json());
        }
    }

  private:
    [[nodiscard]] double number(size_t at) const { return std::stod(words_.at(at)); }
    [[nodiscard]] usher::Timeout timeout() const { return usher::Timeout(static_cast<int64_t>(number(1) * 1000)); }

    // A word that is no whole number becomes an amount that the library refuses.
    [[nodiscard]] int64_t amount(size_t at) const {
        char *rest = nullptr;
        const int64_t whole = std::strtoll(words_.at(at).c_str(), &rest, 10);
        return *rest != '\0' ? -1 : whole;
    }

    // Runs a command that has no result. Returns false for any other command.
    bool act() {
        const std::map<std::string, std::function<void()>> commands{
            {"set", [&] { set(words_[1], words_[2]); }},
            {"clock", [&] { usher_test_clock(options_.get(), number(1), number(2), words_[3].c_str()); }},
            {"advance", [&] { usher_test_advance(number(1)); }},
            {"wall", [&] { usher_test_set_wall(number(1)); }},
            {"hardware",
             [&] { usher_test_hardware(options_.get(), words_[1].c_str(), words_[2].c_str(), words_[3].c_str()); }},
            {"forget-key", [&] { options_.forget_key(); }},
            {"acquire", [&] { seat_ = usher::Seat(nullptr), seat_ = options_.acquire(); }},
            {"start", [&] { seat_ = usher::Seat(nullptr), seat_ = options_.start(); }},
            {"refresh", [&] { seat_.refresh(); }},
            {"check", [&] { seat_.check(); }},
            {"work", [&] { blocks_.push_back(seat_.working()); }},
            {"rest", [&] { blocks_.pop_back(); }},
            {"so-far", [&] { reservation_.so_far(amount(1)); }},
            {"spend", [&] { seat_.spend(words_[1], amount(2)); }},
            {"reserve", [&] { reservation_ = seat_.reserve(words_[1], amount(2)); }},
            {"used", [&] { reservation_.used(amount(1)); }},
            {"unreserve", [&] { reservation_ = usher::Reservation(nullptr); }},
            {"cancel", [&] { seat_ = usher::Seat(nullptr); }},
            {"release", [&] { seat_.release(timeout()); }},
        };
        const auto found = commands.find(words_[0]);
        if (found != commands.end()) {
            found->second();
        }
        return found != commands.end();
    }

    std::string ask() {
        const std::map<std::string, std::function<std::string()>> commands{
            {"wait", [&] { return flag("started", seat_.wait(timeout())); }},
            {"position", [&] { return position(); }},
            {"state", [&] { return state(); }},
            {"event", [&] { return event(); }},
            {"allows", [&] { return flag("allows", seat_.allows(words_[1])); }},
            {"covers", [&] { return flag("covers", seat_.covers(words_[1])); }},
            {"meter", [&] { return balance(); }},
            {"machines", [&] { return member("machines", options_.machines()); }},
            {"deactivate", [&] { return flag("deactivated", deactivate()); }},
            {"borrow", [&] { return seat_.borrow(static_cast<uint32_t>(number(1))); }},
            {"borrow-request", [&] { return member("request", quoted(options_.borrow_request())); }},
            {"borrow-import", [&] { return options_.borrow_import(words_[1]); }},
            {"borrow-current", [&] { return options_.borrow_current().value_or(member("session", "null")); }},
            {"borrow-return", [&] { return codes(); }},
            {"borrow-send", [&] { return flag("returned", options_.borrow_send(words_[1])); }},
            {"doctor", [&] { return options_.doctor_json(); }},
            {"login", [&] { return login(); }},
            {"login-finish",
             [&] { return login_.accept(words_[1]), member("email", quoted(login_.wait(std::chrono::minutes(1)))); }},
        };
        return commands.at(words_[0])();
    }

    // Uses the wrapper's own function for an option that has one.
    void set(const std::string &name, const std::string &value) {
        if (name == "wait") {
            options_.wait(usher::Timeout(static_cast<int64_t>(number(2) * 1000)));
        } else if (name == "use") {
            std::map<std::string, int64_t> counts;
            std::istringstream pairs(value);
            for (std::string unit, count; std::getline(pairs, unit, '=') && std::getline(pairs, count, ',');) {
                counts[unit] = std::stoll(count);
            }
            options_.use(counts);
        } else {
            options_.set(name, value);
        }
    }

    std::string position() {
        const auto found = seat_.next_position(timeout());
        return found ? member("position", std::to_string(*found)) : "{}";
    }

    // Values from the wrapper's accessors come last, so they override the same members of the seat's JSON.
    std::string state() {
        std::string json = seat_.json();
        const auto days = seat_.days_left();
        const auto page = seat_.renewal_url();
        for (const std::string &last : {flag("trial", seat_.is_trial()), flag("overdue", seat_.is_overdue()),
                                        member("days_left", days ? std::to_string(*days) : "null"),
                                        member("renewal_url", page ? quoted(*page) : "null")}) {
            json.back() = ',';
            json += last.substr(1);
        }
        json.back() = ',';
        return json + member("cores", std::to_string(seat_.units("cores"))).substr(1);
    }

    std::string balance() {
        const usher::Balance found = seat_.meter(words_[1]);
        const auto count = [](const char *name, std::optional<int64_t> value) {
            return member(name, value ? std::to_string(*value) : "null");
        };
        const auto reset = found.resets_at;
        std::string json = member("name", quoted(found.name));
        for (const std::string &next :
             {flag("unlimited", found.unlimited), count("allowance", found.allowance), count("used", found.used),
              count("left", found.left), count("held", found.held), count("overage", found.overage),
              count("overage_left", found.overage_left), flag("confirmed", found.confirmed),
              member("resets_at", reset ? std::to_string(std::chrono::system_clock::to_time_t(*reset)) : "null")}) {
            json.back() = ',';
            json += next.substr(1);
        }
        return json;
    }

    bool deactivate() { return usher::is_entitled(seat_.state()) ? seat_.deactivate() : options_.deactivate(); }

    std::string event() {
        const auto change = seat_.next_event(timeout());
        if (!change) {
            return "{}";
        }
        return R"({"previous":)" + named(change->previous) + R"(,"state":)" + named(change->state) + R"(,"reason":)" +
               (change->reason ? change->reason->json() : "null") + '}';
    }

    std::string codes() {
        std::string list;
        for (const std::string &code : options_.borrow_return()) {
            list += (list.empty() ? "" : ",") + quoted(code);
        }
        return member("codes", '[' + list + ']');
    }

    std::string login() {
        login_ = options_.login();
        return R"({"url":)" + quoted(login_.url()) + R"(,"code":)" + quoted(login_.code()) + '}';
    }

    std::array<std::string, 4> words_;
    usher::Options options_;
    usher::Reservation reservation_{nullptr};
    std::vector<usher::Working> blocks_;
    usher::Seat seat_{nullptr};
    usher::Login login_{nullptr};
};

} // namespace

int main() {
    Driver driver;
    for (std::string line; std::getline(std::cin, line);) {
        std::cout << driver.answer(line) << '\n' << std::flush;
    }
}
