#include "agent/cli/jobs/waits.hpp"

#include <algorithm>
#include <iostream>
#include <thread>
#include <utility>

#include "agent/cli/jobs/narrow_token.hpp"
#include "agent/cli/text/output.hpp"
#include "agent/cli/text/text.hpp"
#include "engine/base/saturating.hpp"
#include "engine/views/waits/remedies.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

constexpr std::int64_t waits_per_page = 1000;  // the most that a window returns
constexpr std::size_t waits_per_screen = 5;
constexpr std::chrono::seconds lasting_wait_time{3}, wait_poll_interval{1};
// Most stops end within milliseconds, and the command should end with them.
constexpr std::chrono::milliseconds stop_poll_interval{100};

Result<Reply> page_of_waits(ApiClient& api, Parameters scope, std::int64_t offset) {
    scope.emplace_back("limit", std::to_string(waits_per_page));
    scope.emplace_back("offset", std::to_string(offset));
    return api.get("/v1/view/waits", scope);
}

std::int64_t seconds_between(std::int64_t from_ns, std::int64_t to_ns) {
    return std::max<std::int64_t>(saturating_sub(to_ns, from_ns), 0) / 1'000'000'000;
}

std::string wait_end_text(std::int64_t until) {
    if (until == 0) return "with no time limit";
    return "until " + time_text(until) + " at most (" +
           duration_text(seconds_between(io::wall_now().value(), until)) + " left)";
}

// The servers' command names neither the region nor the default namespace. In a shell with other
// defaults, it would act on another job of the same name.
std::string command_for_this_shell(const JsonValue& wait, const std::string& region) {
    const std::string own_namespace = general_setting({}, "namespace");
    std::string settings;
    if (!region.empty() && region != general_setting({}, "region"))
        settings += " NOMAD_REGION=" + views::shell_word(region);
    if (text(wait, "Namespace") == "default" && !own_namespace.empty() &&
        own_namespace != "default")
        settings += " NOMAD_NAMESPACE=default";
    const std::string command = text(wait, "Command");
    return settings.empty() ? command : "(export" + settings + "; " + command + ")";
}

}  // namespace

Result<WaitList> fetch_waits(ApiClient& api, const Parameters& scope) {
    WaitList waits;
    std::set<std::string> ids;  // a new wait between two pages shifts the rows
    for (std::int64_t offset = 0;; offset += waits_per_page) {
        const auto page = page_of_waits(api, scope, offset);
        if (!page) return tl::unexpected{page.error()};
        const WaitList& rows = list(page->json, "Rows");
        for (const JsonValue& wait : rows) {
            if (ids.insert(text(wait, "ID")).second) waits.push_back(wait);
        }
        if (rows.empty() || offset + waits_per_page >= integer(page->json, "Total")) return waits;
    }
}

Parameters job_scope(const JsonValue& object) {
    return {{"namespace", text(object, "Namespace")}, {"job", text(object, "JobID")}};
}

Parameters node_scope(const std::string& id) { return {{"namespace", "*"}, {"node", id}}; }

std::string since_text(std::int64_t unix_ns) {
    return time_text(unix_ns) + " (" +
           duration_text(seconds_between(unix_ns, io::wall_now().value())) + ")";
}

std::string wait_sentence(const JsonValue& wait) {
    const std::string reason = text(wait, "Reason");
    return on_one_line(text(wait, "Subject") + (reason.starts_with("waits ") ? " " : ": ") +
                       reason);
}

std::string wait_details(const JsonValue& wait, const std::string& region,
                         const std::string& subject) {
    // Other subjects begin with a name, whose case must stay.
    const std::string who = subject.starts_with("the ") ? "T" + subject.substr(1) : subject;
    return "    " + on_one_line(who) + " has waited since " + since_text(integer(wait, "Since")) +
           ", " + wait_end_text(integer(wait, "Until")) + ".\n    This command " +
           on_one_line(text(wait, "Effect")) + ":\n      " +
           on_one_line(command_for_this_shell(wait, region)) + "\n";
}

std::string wait_item(const JsonValue& wait, const std::string& region) {
    return "  * " + wait_sentence(wait) + "\n" + wait_details(wait, region);
}

WaitList screenful_of(const WaitList& waits) {
    std::set<std::size_t> chosen;
    std::set<std::string> kinds;
    for (std::size_t i = 0; i < waits.size() && chosen.size() < waits_per_screen; ++i) {
        if (kinds.insert(text(waits[i], "Kind")).second) chosen.insert(i);
    }
    for (std::size_t i = 0; i < waits.size() && chosen.size() < waits_per_screen; ++i)
        chosen.insert(i);
    WaitList shown;
    for (const std::size_t i : chosen) shown.push_back(waits[i]);
    return shown;
}

std::string more_waits_line(const Parameters& scope) {
    std::string command = "drover operator waits";
    for (const auto& [name, value] : scope) {
        if (name != "namespace" || value != "*")
            command += " -" + name + "=" + views::shell_word(value);
    }
    return "  There are more waits, which `" + on_one_line(command) + "` lists.\n";
}

void print_waits(const WaitList& waits, const Parameters& scope, const std::string& region) {
    if (waits.empty()) return;
    const WaitList shown = screenful_of(waits);
    std::cout << "\nWaits\n";
    for (const JsonValue& wait : shown) std::cout << wait_item(wait, region);
    if (shown.size() < waits.size()) std::cout << more_waits_line(scope);
}

WaitMonitor::WaitMonitor(ApiClient& api, Parameters scope, std::string indent)
    : api_{api}, scope_{std::move(scope)}, indent_{std::move(indent)} {}

WaitList WaitMonitor::fetch_oldest() {
    if (!is_available_) return {};
    const auto page = page_of_waits(api_, scope_, 0);
    if (page) return list(page->json, "Rows");
    // Other errors may pass, as during an election.
    is_available_ = page.error().code != Errc::not_found && !is_refusal(page.error());
    return {};
}

void WaitMonitor::print_once(const JsonValue& wait) {
    if (!printed_.insert(text(wait, "ID")).second) return;
    const std::string* const region = io::find_parameter(scope_, "region");
    std::cout << indent_ << clock_text() << ": " << (region != nullptr ? *region + ": " : "")
              << wait_sentence(wait) << "\n"
              << wait_details(wait, region != nullptr ? *region : api_.region()) << std::flush;
}

void WaitMonitor::print_lasting(const WaitList& waits) {
    const Clock::time_point now = Clock::now();
    const auto earlier = std::exchange(first_seen_, {});
    for (const JsonValue& wait : waits) {
        const auto known = earlier.find(text(wait, "ID"));
        const Clock::time_point first = known != earlier.end() ? known->second : now;
        first_seen_.emplace(text(wait, "ID"), first);
        if (now - first >= lasting_wait_time) print_once(wait);
    }
}

void WaitMonitor::poll() {
    if (Clock::now() < next_poll_) return;
    next_poll_ = Clock::now() + wait_poll_interval;
    print_lasting(fetch_oldest());
}

void WaitMonitor::print_remaining(std::string_view kind) {
    WaitList waits = fetch_oldest();
    std::erase_if(waits,
                  [&](const JsonValue& one) { return !kind.empty() && text(one, "Kind") != kind; });
    const WaitList shown = screenful_of(waits);
    for (const JsonValue& wait : shown) print_once(wait);
    if (shown.size() < waits.size()) std::cout << more_waits_line(scope_);
}

void WaitMonitor::await_stops(const std::string& allocation) {
    const auto is_awaited = [&](const JsonValue& wait) {
        return text(wait, "Kind") == "stop" && !printed_.contains(text(wait, "ID")) &&
               (allocation.empty() || text(wait, "AllocationID") == allocation);
    };
    // The timeout ends the command even if other requests keep stopping allocations of the job.
    const Clock::time_point end = Clock::now() + 2 * lasting_wait_time;
    for (Clock::duration pause = stop_poll_interval;; pause += stop_poll_interval) {
        const WaitList waits = fetch_oldest();
        print_lasting(waits);
        if (std::ranges::none_of(waits, is_awaited) || Clock::now() > end) return;
        std::this_thread::sleep_for(pause);
    }
}

}  // namespace drover::agent::cli
