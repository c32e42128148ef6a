// Reconciles this node's services in one namespace of one Consul agent. Each pass lists Consul's
// services and writes the difference. Only service ids that this node has recorded are touched,
// because other clients may share the Consul agent.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "engine/consul_vault/agenda.hpp"

namespace drover::consul_vault {

class ConsulServices {
public:
    using Place = std::pair<std::string, std::string>;  // cluster and namespace

    explicit ConsulServices(Place place) : place_{std::move(place)} {}

    // Restores a service that was registered before the agent restarted. The service stays
    // untouched until its allocation is announced.
    void restore(const Turn& turn, const Json& record);
    // Sets the complete list of the allocation's services in this namespace.
    void announce(Turn& turn, const Uuid& allocation,
                  const std::vector<client::ServiceInstancePtr>& instances);
    void withdraw_all_but(Turn& turn, const std::set<std::string>& allocations);
    [[nodiscard]] bool wants(const std::string& instance_id) const;
    [[nodiscard]] bool is_empty() const { return entries_.empty(); }

    struct MeshService {
        std::string id;
        Json workload;
        Result<void> registered;
    };
    [[nodiscard]] std::optional<MeshService> mesh_service_of(const TaskName& task) const;
    // The check's service must be wanted here.
    void take(Turn& turn, const ReadCheck& input);
    void take(Turn& turn, const ScriptCheckEnded& input);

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
        Instant may_register_until{};  // a registration whose outcome is unknown may be under way
        std::map<std::string, Json> unsent_results{};  // script results, by check id
        std::string mesh_task{};
        std::optional<Error> last_error{};
        bool is_proxy_written{};  // Consul's list shows a proxy in another form, so each agent
                                  // writes it once
    };
    struct StatusRequest {
        std::string instance_id, check_id;
        RequestId id{};
    };
    using Listing = std::map<std::string, Json>;  // by id

    // A continuation that also receives the object that sent the request.
    using OnOwnAnswer = std::function<void(Turn&, ConsulServices&, const Answer&)>;
    using OnListing = std::function<void(Turn&, ConsulServices&, const Json&)>;

    [[nodiscard]] std::string record_key(const std::string& id) const;
    [[nodiscard]] const std::string& agent_token(const Turn& turn) const;
    [[nodiscard]] Call call_for(const Turn& turn, const Entry& entry, std::string target,
                                Json body = {}) const;
    void send(Turn& turn, Call call, OnOwnAnswer then, Duration timeout = Duration::max()) const;
    void withdraw(Turn& turn, Entry& entry);
    void pass_within(Turn& turn, Duration pause);
    void begin_pass(Turn& turn);
    void list(Turn& turn, const char* target, OnListing then) const;
    void compare(Turn& turn, const Json& services, const Json& checks);
    void end_step(Turn& turn);
    void log_in(Turn& turn, const std::string& id, Entry& entry) const;
    void keep_token(Turn& turn, const std::string& id, const Result<Token>& token);
    void put(Turn& turn, const std::string& id, Entry& entry, const Json& listed,
             Listing listed_checks);
    void remove(Turn& turn, const std::string& id, const Entry& entry, const Listing& listed);
    void write(Turn& turn, const std::string& id, Call call, bool is_registration);
    void note_registered(Turn& turn, Entry& entry) const;
    void note_failure(Turn& turn, const std::string& id, Entry& entry, const Error& error);
    void send_results(Turn& turn, Entry& entry) const;
    void read_statuses(Turn& turn);

    Place place_;
    std::map<std::string, Entry> entries_;  // by service id; only a pass erases entries
    EffectId pass_timer_{};
    Instant pass_due_{Instant::max()};
    std::size_t open_steps_{};  // pending requests of the current pass
    unsigned failed_passes_{};
    std::vector<StatusRequest> status_requests_;
    bool is_reading_{};
    Instant read_at_{};
};

}  // namespace drover::consul_vault
