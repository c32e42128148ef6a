// Fetches and prints waits. The servers compute them, and this code only shows them. Servers before
// release 0.6.0 have none, which is an error only for fetch_waits().
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "agent/cli/api_client.hpp"

namespace drover::agent::cli {

using WaitList = schema::JsonValue::Array;

// Returns all waits that the parameters of the window `waits` select, the oldest first.
[[nodiscard]] Result<WaitList> fetch_waits(ApiClient& api, const Parameters& scope);

// The parameters for the waits of an evaluation's, a deployment's or an allocation's job.
[[nodiscard]] Parameters job_scope(const schema::JsonValue& object);
[[nodiscard]] Parameters node_scope(const std::string& id);

// Returns a text such as "2026-01-02T15:04:05Z (3m2s)".
[[nodiscard]] std::string since_text(std::int64_t unix_ns);

// Returns what waits and for what, on one line.
[[nodiscard]] std::string wait_sentence(const schema::JsonValue& wait);
// Returns the times, the effect and the command, as indented lines. `region` is the one that was
// asked, if the user has named it. `subject` is for a wait whose sentence is not printed.
[[nodiscard]] std::string wait_details(const schema::JsonValue& wait, const std::string& region,
                                       const std::string& subject = "It");
// Returns the wait as an item of a list: its sentence, and then its details.
[[nodiscard]] std::string wait_item(const schema::JsonValue& wait, const std::string& region);

// Keeps as many as fit on a screen, with one of each kind if possible. The order stays.
[[nodiscard]] WaitList screenful_of(const WaitList& waits);
// Returns the line that names the `operator waits` command for this scope.
[[nodiscard]] std::string more_waits_line(const Parameters& scope);
// Prints a screenful under the title "Waits", or nothing if there are none.
void print_waits(const WaitList& waits, const Parameters& scope, const std::string& region);

// Prints each wait once, when it has seen that wait for a few seconds. It uses only its own clock,
// which may differ from that of the servers.
class WaitMonitor {
public:
    WaitMonitor(ApiClient& api, Parameters scope, std::string indent = "    ");

    // Asks the servers at most once a second.
    void poll();
    // Prints the present waits at once, because the command is about to end. An empty `kind`
    // selects all of them.
    void print_remaining(std::string_view kind = {});
    // Returns when the stops have ended or have been printed. An empty `allocation` selects all.
    void await_stops(const std::string& allocation);

private:
    using Clock = std::chrono::steady_clock;

    [[nodiscard]] WaitList fetch_oldest();
    void print_lasting(const WaitList& waits);
    void print_once(const schema::JsonValue& wait);

    ApiClient& api_;
    Parameters scope_;
    std::string indent_;
    bool is_available_{true};
    Clock::time_point next_poll_{};
    std::map<std::string, Clock::time_point> first_seen_;
    std::set<std::string> printed_;
};

}  // namespace drover::agent::cli
