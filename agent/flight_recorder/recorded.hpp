// Starts an engine whose steps are recorded if the configuration asks for it.
#pragma once

#include "agent/config/config.hpp"
#include "io/recording/recorder.hpp"

namespace drover::agent {

template <class Engine>
class Recorded : public Engine {
public:
    Recorded(Engine engine, std::unique_ptr<io::recording::Recorder> recorder)
        : Engine{std::move(engine)}, recorder_{std::move(recorder)} {}

    template <class Input, class Effect>
    void step(Instant now, WallTime wall, std::vector<Input> inputs, std::vector<Effect>& effects) {
        if (!recorder_) return Engine::step(now, wall, std::move(inputs), effects);
        recorder_->step<Engine>(*this, now, wall, std::move(inputs), effects);
    }

private:
    std::unique_ptr<io::recording::Recorder> recorder_;
};

[[nodiscard]] Result<Recorded<server::Server>> start_recorded(const Config& config,
                                                              io::recording::ServerStart start);
[[nodiscard]] Result<Recorded<client::Client>> start_recorded(const Config& config,
                                                              io::recording::ClientStart start);

}  // namespace drover::agent
