// Owns one engine of a loaded release. The members are defined in wire_bytes.cpp; this header only
// declares the Protobuf messages, so that including it is cheap.
#pragma once

#include <optional>
#include <utility>

#include "engine/base/result.hpp"
#include "engine/base/time.hpp"
#include "engine/host/host.h"

namespace drover::host::wire {
class Create;
class Created;
class ServerEffect;
class Status;
}  // namespace drover::host::wire

namespace drover::sim {

namespace wire = host::wire;

// The handle copies and destroys the engine through the engine's function table. Use a handle only
// on the thread that loaded the library: the library has its own copy of libc, which is not
// initialised for other threads.
class EngineHandle {
public:
    EngineHandle(const drover_engine_table* table, drover_engine* engine)
        : table_{table}, engine_{engine} {}
    EngineHandle(const EngineHandle& other);
    EngineHandle(EngineHandle&& other) noexcept
        : table_{other.table_}, engine_{std::exchange(other.engine_, nullptr)} {}
    EngineHandle& operator=(EngineHandle other) noexcept {
        std::swap(table_, other.table_);
        std::swap(engine_, other.engine_);
        return *this;
    }
    ~EngineHandle() { table_->destroy(engine_); }

    [[nodiscard]] static Result<EngineHandle> create(const drover_engine_table& table,
                                                     drover_kind kind, const wire::Create& from,
                                                     wire::Created& created);

    [[nodiscard]] const drover_engine_table& table() const { return *table_; }
    [[nodiscard]] drover_engine* get() const { return engine_; }
    [[nodiscard]] wire::Status status() const;
    [[nodiscard]] std::optional<Instant> next_deadline() const;

private:
    const drover_engine_table* table_;
    drover_engine* engine_;
};

}  // namespace drover::sim
