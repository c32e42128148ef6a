// What the verbs can do to real agents, for `sim run --real`. sim/tools/real implements it.
#pragma once

#include <string>

#include "engine/base/percent_encoding.hpp"
#include "engine/schema/json_value.hpp"
#include "sim/script/faults/invocation.hpp"
#include "sim/script/workloads/workload.hpp"

namespace drover::sim {

struct HttpCall {
    std::string path;
    schema::JsonValue::Object body{};
    std::string method{"PUT"};
};

// Only `crash` takes a node's tasks with it, and only `restart` cuts an earlier downtime short.
enum class AgentEnd : std::uint8_t { crash, kill, stop, restart };

class RealCluster {
public:
    virtual ~RealCluster() = default;

    // The call is repeated until the leader has decided it. The mark counts the decision.
    virtual void enqueue(HttpCall http, MarkName mark) = 0;
    void send(const Invocation& call, HttpCall http) {
        enqueue(std::move(http), call.step.verb->decision.value());
    }
    virtual void register_again(const std::string& job, const JobUpdate& update) = 0;
    virtual void stop_job(const std::string& job, bool purge) = 0;
    // Later registrations of the job keep this count.
    virtual void note_count(const std::string& job, std::uint32_t count) = 0;

    virtual void end_agent(Endpoint machine, AgentEnd how, std::optional<Duration> downtime) = 0;
    virtual void pause(Endpoint machine, Duration time) = 0;
    // Returns false if one side is empty.
    [[nodiscard]] virtual bool partition(const Step& step) = 0;
    virtual void end_partitions() = 0;
};

// `action` is empty, or a suffix such as "/scale".
[[nodiscard]] inline std::string job_path(const World& world, const std::string& id,
                                          const char* action) {
    return "/v1/job/" + percent_encoded(id) + action +
           "?namespace=" + percent_encoded(world.key_of(id).namespace_);
}

// `kind` is "node/pool" or "namespace".
[[nodiscard]] inline HttpCall name_call(const std::string& kind, const std::string& name,
                                        const char* method) {
    return {"/v1/" + kind + "/" + percent_encoded(name), {{"Name", name}}, method};
}

}  // namespace drover::sim
