// All lookups of a node. Each key has one fetch at a time, however many templates need it, and none
// once no template does. One thread begins the fetches; it sleeps while all of them wait.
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

// One template of one start of a task.
struct Holder {
    std::uint64_t task{};
    std::size_t part{};
    friend auto operator<=>(const Holder&, const Holder&) = default;
};

struct Known {
    std::shared_ptr<const schema::JsonValue> value{};  // the latest; null: there is none
    bool is_answered{};                                // a fetch has ended, well or badly
    std::optional<Error> failure{};                    // of the latest fetch
    bool is_hopeless{};  // it has failed more often than its retry allows; the hub still goes on
};

struct HubLimits {
    // Servers take more requests on one connection (agent_protection.cpp), so that heartbeats pass.
    std::size_t lookups_max = 8192;
    // Between the beginnings of two fetches of one key; and the same after an answer without news.
    Duration pause = std::chrono::milliseconds{50};
    Duration idle_pause = std::chrono::seconds{1};
    // Holders that were refused at the limit are told this long afterwards, or once there is room.
    Duration refusal_pause = std::chrono::seconds{5};
};

// Any thread may call it.
class LookupHub {
public:
    // What these holders know has changed. It is called on the hub's thread, without a lock.
    using OnChanged = std::function<void(const std::set<Holder>& holders)>;

    explicit LookupHub(OnChanged on_changed, HubLimits limits = {});
    ~LookupHub() { stop(); }
    LookupHub(const LookupHub&) = delete;
    LookupHub& operator=(const LookupHub&) = delete;

    // The holder needs the lookup from now on.
    [[nodiscard]] Known ask(const Holder& holder, Lookup lookup);
    // It needs no other keys any more.
    void keep_only(const Holder& holder, const std::set<std::string>& keys);
    // Cancels every fetch. No callback runs after it returns.
    void stop();
    [[nodiscard]] std::size_t size() const;

private:
    struct State;
    std::shared_ptr<State> state_;  // fetches that end late find it gone or stopped
    std::thread thread_;            // begins with the first lookup
};

}  // namespace drover::agent::lookups
