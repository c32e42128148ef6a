// Reconciles this node's services in one namespace of one Consul agent. Each pass lists Consul's
// services and writes the difference. Only service ids that this node has recorded are touched,
// because other clients may share the Consul agent. Use this class only on the HTTP loop's thread.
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

    ConsulServices(const Context& around, Logins& logins, const ConsulCluster& cluster,
                   std::string space);

    [[nodiscard]] static Records records_in(const Context& around);
    // Restores a service that was registered before the agent restarted. The service stays
    // untouched until its allocation is announced.
    void restore(const Json& record);
    // Sets the complete list of the allocation's services in this namespace.
    void announce(const Uuid& allocation, const std::vector<client::ServiceInstancePtr>& instances);
    void withdraw_all_but(const std::set<std::string>& allocations);
    [[nodiscard]] bool wants(const std::string& instance_id) const;
    [[nodiscard]] bool is_empty() const { return entries_.empty(); }

    // Calls `then` with the check's status from the next poll of Consul's checks.
    void ask_status(const client::CheckTarget& target, OnResult then);
    void report_script_result(const client::CheckTarget& target, const client::ProbeResult& result);

private:
    struct Entry {
        std::string allocation;
        enum class Desired : std::uint8_t { undecided, present, absent } desired{};
        Json registration{};
        Json workload{};
        std::optional<Token> token{};  // empty until the login has succeeded
        bool is_logging_in{};
        bool is_recorded{};
        bool has_changed{};  // changed since the last write; Consul's list may not reveal that
        bool is_synced{};
        unsigned failures{};
        Instant not_before{};
        std::map<std::string, Json> unsent_results{};  // script results, by check id
    };
    struct StatusRequest {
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
    void note_failure(const std::string& id, Entry& entry, const std::string& error);
    void send_results(Entry& entry);
    void read_statuses();

    const Context& context_;
    Logins& logins_;
    const ConsulCluster& cluster_;
    const std::string space_;
    Records records_;
    std::map<std::string, Entry> entries_;  // by service id; only a pass erases entries
    HttpLoop::Ticket pass_timer_{};
    Instant pass_due_{Instant::max()};
    std::size_t open_steps_{};  // pending requests of the current pass
    unsigned failed_passes_{};
    std::vector<StatusRequest> status_requests_;
    bool is_reading_{};
    Instant read_at_{};
};

}  // namespace drover::agent::external
