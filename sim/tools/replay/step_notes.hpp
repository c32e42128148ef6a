// Describes the state and the steps of a replayed engine.
#pragma once

#include "engine/client/client.hpp"
#include "engine/server/server.hpp"
#include "sim/run/narration/descriptions.hpp"
#include "sim/tools/timeline/timeline.hpp"

namespace drover::sim {

[[nodiscard]] std::vector<StateLine> engine_state(const server::Server& engine);
[[nodiscard]] std::vector<StateLine> engine_state(const client::Client& engine);

class StepNotes {
public:
    void begin_step(std::uint64_t step, Duration time);
    void describe(const server::Server& engine, const std::vector<server::Input>& inputs,
                  const std::vector<server::Effect>& effects);
    void describe(const client::Client& engine, const std::vector<client::Input>& inputs,
                  const std::vector<client::Effect>& effects);
    // Returns the timeline page. `failure` may be empty.
    [[nodiscard]] std::string finish(const std::string& machine, const std::string& failure);

private:
    void add(RunNote::Kind kind, const std::string& text, const StateLine& subject = {});
    void add_request(const state::StateView& view, const schema::Request& request);
    void add_if_changed(const StateLine& line);

    TimelineWriter writer_;
    std::map<std::string, std::string> texts_;  // the latest one of each object
    std::uint64_t step_{}, applied_index_{};
    Duration time_{};
};

}  // namespace drover::sim
