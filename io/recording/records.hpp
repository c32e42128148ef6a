// The records of a recording. Record 0 starts the engine, and record N holds the inputs of step N.
// The hash of a step's effects is in the record after it.
#pragma once

#include <variant>

#include "engine/client/client.hpp"
#include "engine/server/server.hpp"

namespace drover::io::recording {

struct ServerStart {
    server::Config config;
    server::DurableState durable;
    Instant now;
    std::uint64_t seed{};
};

struct ClientStart {
    client::Config config;
    std::vector<std::pair<std::string, std::string>> durable;
    Instant now;
    std::uint64_t seed{};
};

using Start = std::variant<ServerStart, ClientStart>;

[[nodiscard]] Result<server::Server> start_engine(ServerStart start);
[[nodiscard]] Result<client::Client> start_engine(ClientStart start);

// `cut_off` is never written: it stands for a file without a last record.
enum class Ending : std::uint8_t { none, stopped, limit, cut_off };

struct StepHead {
    std::uint64_t previous_hash{};
    Ending ending{};  // a record with an ending is not a step
    Instant now{};
    WallTime wall{};
};

[[nodiscard]] std::string encode_start(const Start& start);
[[nodiscard]] Result<Start> decode_start(std::string_view bytes);

// These exist for the inputs and effects of both engines. They overwrite `buffer`.
template <class Input>
void encode_step(const StepHead& head, const std::vector<Input>& inputs, std::string& buffer);
template <class Input>
[[nodiscard]] bool decode_step(std::string_view bytes, StepHead& head, std::vector<Input>& inputs);
template <class Effect>
[[nodiscard]] std::uint64_t hash_effects(const std::vector<Effect>& effects, std::string& buffer);

}  // namespace drover::io::recording
