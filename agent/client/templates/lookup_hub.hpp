// Runs all template lookups of a node. Each key has at most one fetch in flight, however many
// templates need it, and is dropped when no template needs it. One thread starts the fetches and
// sleeps while they are pending.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <thread>

#include "agent/client/templates/lookup.hpp"

namespace drover::agent::lookups {

// Identifies one template of one start of a task.
struct Holder {
    std::uint64_t task{};
    std::size_t part{};
    friend auto operator<=>(const Holder&, const Holder&) = default;
};

struct LookupState {
    std::shared_ptr<const schema::JsonValue> value{};  // the latest value, or null
    bool is_answered{};                                // a fetch has succeeded or failed
    std::optional<Error> failure{};                    // the error of the latest fetch
    bool retries_exhausted{};  // the retry limit is exceeded; the hub keeps trying anyway
};

struct HubLimits {
    // This is below the servers' limit of requests per connection (agent/daemon/security.cpp), so
    // that heartbeats still get through.
    std::size_t lookups_max = 8192;
    // `pause` is the minimum time between the starts of two fetches of one key. `idle_pause`
    // applies instead after a response without changes.
    Duration pause = std::chrono::milliseconds{50};
    Duration idle_pause = std::chrono::seconds{1};
    // Holders that were rejected at lookups_max are notified after this delay, provided that there
    // is capacity again.
    Duration refusal_pause = std::chrono::seconds{5};
};

// This class is thread-safe.
class LookupHub {
public:
    // Reports the holders whose lookups have changed. It is called on the hub's thread, without a
    // lock.
    using OnChanged = std::function<void(const std::set<Holder>& holders)>;

    explicit LookupHub(OnChanged on_changed, HubLimits limits = {});
    ~LookupHub() { stop(); }
    LookupHub(const LookupHub&) = delete;
    LookupHub& operator=(const LookupHub&) = delete;

    // Subscribes the holder to the lookup, and returns the lookup's cached state.
    [[nodiscard]] LookupState ask(const Holder& holder, Lookup lookup);
    // Unsubscribes the holder from all lookups except `keys`.
    void keep_only(const Holder& holder, const std::set<std::string>& keys);
    // Cancels every fetch. No callback runs after it returns.
    void stop();
    [[nodiscard]] std::size_t size() const;

private:
    struct State;
    std::shared_ptr<State> state_;  // late fetches hold only a weak reference
    std::thread thread_;            // started by the first lookup
};

}  // namespace drover::agent::lookups
