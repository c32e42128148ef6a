// What crosses the boundary of a loaded engine (engine/host/host.h), as values of this program.
#pragma once

#include <cstdint>
#include <string>

#include "engine/host/host.h"
#include "engine/host/host.pb.h"
#include "engine/storage/kv_batch.hpp"
#include "sim/releases/engine_handle.hpp"

namespace drover::sim {

// One step: what it asks for, with the views that this names. Given back when it goes.
class EngineStep {
public:
    // Ends the process where the engine refuses: nothing is handed over that a host may get wrong.
    EngineStep(EngineHandle& engine, const wire::Inputs& inputs);
    EngineStep(const EngineStep&) = delete;
    EngineStep& operator=(const EngineStep&) = delete;
    ~EngineStep() { table_.free_step(&made_); }

    [[nodiscard]] wire::Effects& effects() { return effects_; }
    using OfView = int32_t (*drover_engine_table::*)(const drover_view*, drover_buffer*,
                                                     drover_buffer*);
    // plan or write_snapshot
    [[nodiscard]] std::string bytes_of(std::uint32_t view, OfView function) const;
    [[nodiscard]] std::string answer_of(std::uint32_t view) const;

private:
    const drover_engine_table& table_;
    drover_step made_{};
    wire::Effects effects_;
};

// The bytes of a buffer, which is given back to the table that made it.
[[nodiscard]] std::string take(const drover_engine_table& table, drover_buffer& buffer);
[[nodiscard]] storage::KvBatch batch_of(
    const google::protobuf::RepeatedPtrField<wire::Change>& changes);

}  // namespace drover::sim
