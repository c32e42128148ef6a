// Keeps what one Consul agent has of this node's services, in one namespace, equal to what is
// wanted. A pass reads what Consul has and writes the difference. It touches only ids that the node
// has a record of, since other agents may share the Consul agent. It lives on the loop.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "agent/client/consul_vault/logins.hpp"
#include "engine/client/boundary.hpp"

namespace drover::agent::external {

class ConsulServices {
public:
    using OnResult = std::function<void(client::ProbeResult)>;

    ConsulServices(const Surroundings& around, Logins& logins, const ConsulCluster& cluster,
                   std::string space);

    [[nodiscard]] static Records records_in(const Surroundings& around);
    // What an earlier life of the agent has registered stays until its allocation is announced.
    void restore(const Json& record);
    // All that the allocation has here from now on.
    void announce(const Uuid& allocation, const std::vector<client::ServiceInstancePtr>& instances);
    void withdraw_all_but(const std::set<std::string>& allocations);
    [[nodiscard]] bool wants(const std::string& instance_id) const;
    [[nodiscard]] bool is_empty() const { return entries_.empty(); }

    // Answers with the next reading of Consul's checks.
    void ask_status(const client::CheckTarget& target, OnResult then);
    void tell_script_result(const client::CheckTarget& target, const client::ProbeResult& result);

private:
    struct Entry {
        std::string allocation;
        enum class Wish : std::uint8_t { undecided, present, absent } wish{};
        Json registration{};
        Json workload{};
        std::optional<Token> token{};  // none: not logged in yet
        bool is_logging_in{};
        bool is_recorded{};
        bool has_changed{};  // since it was written last, which Consul's list may not show
        bool is_in_place{};
        unsigned failures{};
        Instant not_before{};
        std::map<std::string, Json> untold_results{};  // of scripts, by check
    };
    struct Question {
        std::string instance_id, check_id;
        OnResult then;
    };
    using Listing = std::map<std::string, Json>;  // by id

    [[nodiscard]] std::string record_key(const std::string& id) const;
    [[nodiscard]] Call call_for(const Entry& entry, std::string target, Json body = {}) const;
    void withdraw(Entry& entry);
    void pass_within(Duration pause);
    void begin_pass();
    void compare(const Json& services, const Json& checks);
    void end_step();
    void log_in(const std::string& id, Entry& entry);
    void put(const std::string& id, Entry& entry, const Json& listed,
             std::set<std::string> listed_checks);
    void remove(const std::string& id, Entry& entry, bool is_listed);
    void write(const std::string& id, Call call, std::function<void(Entry&)> on_written = {});
    void note_failure(const std::string& id, Entry& entry, const std::string& trouble);
    void tell_results(Entry& entry);
    void read_statuses();

    const Surroundings& around_;
    Logins& logins_;
    const ConsulCluster& cluster_;
    const std::string space_;
    Records records_;
    std::map<std::string, Entry> entries_;  // by the service's id; only a pass erases
    HttpLoop::Ticket pass_timer_{};
    Instant pass_due_{Instant::max()};
    std::size_t open_steps_{};  // of the pass that is under way
    unsigned failed_passes_{};
    std::vector<Question> questions_;
    bool is_reading_{};
    Instant read_at_{};
};

}  // namespace drover::agent::external
