// C++ wrappers for the data that crosses the C interface of a loaded engine (engine/host/host.h).
#pragma once

#include <cstdint>
#include <string>

#include "engine/host/host.h"
#include "engine/host/host.pb.h"
#include "engine/storage/kv_batch.hpp"
#include "sim/world/releases/engine_handle.hpp"

namespace drover::sim {

// The result of one engine step: its effects and the state views that they refer to. The destructor
// frees both.
class EngineStep {
public:
    // Aborts the process if the engine rejects the inputs, because only a bug can cause that.
    EngineStep(EngineHandle& engine, const wire::Inputs& inputs);
    EngineStep(const EngineStep&) = delete;
    EngineStep& operator=(const EngineStep&) = delete;
    ~EngineStep() { table_.free_step(&made_); }

    [[nodiscard]] wire::Effects& effects() { return effects_; }
    using OfView = int32_t (*drover_engine_table::*)(const drover_view*, drover_buffer*,
                                                     drover_buffer*);
    // `function` is the table's `plan` or `write_snapshot`.
    [[nodiscard]] std::string bytes_of(std::uint32_t view, OfView function) const;
    [[nodiscard]] std::string answer_of(std::uint32_t view) const;

private:
    const drover_engine_table& table_;
    drover_step made_{};
    wire::Effects effects_;
};

// Returns a copy of the buffer's bytes and frees the buffer through the table that allocated it.
[[nodiscard]] std::string take(const drover_engine_table& table, drover_buffer& buffer);
[[nodiscard]] storage::KvBatch batch_of(
    const google::protobuf::RepeatedPtrField<wire::Change>& changes);

}  // namespace drover::sim
