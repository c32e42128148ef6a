// Decides when the workload identities of one task are signed, retried and renewed. The host holds
// the tokens.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/client/node/identity_lease.hpp"

namespace drover::client {

// Returns the identities that the task receives as a file or an environment variable.
[[nodiscard]] std::vector<const schema::WorkloadIdentity*> delivered_identities(
    const schema::Task& task);

class TaskIdentities {
public:
    // What the task must do about an input. Empty fields require nothing.
    struct Outcome {
        std::string progress{};  // for a task event
        std::string failure{};   // the start has failed
        std::optional<TaskFilesChanged> change{};
    };

    // These two functions bracket one attempt of the task.
    void begin(const TaskKey& key, const schema::Task& task);
    void end() { entries_.clear(); }

    // Requests the missing identities. Returns the names of those that the task gets, once no
    // identity is missing.
    [[nodiscard]] std::optional<std::vector<std::string>> obtain(Turn& turn);
    // Forgets the identities that are too old for a start, and returns true if there was one.
    [[nodiscard]] bool discard_outdated(bool only_expired, const Turn& turn);
    // Call this while the task runs.
    void renew_due(Turn& turn);

    [[nodiscard]] Outcome on(const IdentityFetched& input, Turn& turn);
    [[nodiscard]] Outcome on(const IdentityFetchFailed& input, Turn& turn);

    // Counts the requests of earlier attempts too, because the host may still write their files.
    [[nodiscard]] bool is_fetching() const { return fetches_ > 0; }
    [[nodiscard]] std::optional<Instant> deadline() const;

private:
    enum class State : std::uint8_t { missing, held, omitted };
    struct Entry {
        FetchIdentity request;  // the latest one
        State state{};
        bool is_in_flight{};
        IdentityLease lease{};
        // The failed attempts to have it signed for a start, and the last reason.
        std::uint32_t failures{};
        std::string error{};
    };

    void fetch(Entry& entry, FetchIdentity::Kind kind, Turn& turn);
    [[nodiscard]] Entry* complete_fetch(const TaskKey& key, const std::string& name);
    [[nodiscard]] Outcome signing_failed(Entry& entry, const Error& error, Turn& turn);
    [[nodiscard]] static Outcome wait_for_server(Entry& entry, Turn& turn);

    std::vector<Entry> entries_;
    std::uint32_t fetches_{};
};

}  // namespace drover::client
