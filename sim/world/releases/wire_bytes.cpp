#include "sim/world/releases/wire_bytes.hpp"

#include "engine/base/ensure.hpp"

namespace drover::sim {
namespace {

drover_bytes borrow(const std::string& bytes) { return {bytes.data(), bytes.size()}; }

}  // namespace

std::string take(const drover_engine_table& table, drover_buffer& buffer) {
    std::string bytes{buffer.data == nullptr ? "" : buffer.data, buffer.size};
    table.free_buffer(&buffer);
    return bytes;
}

storage::KvBatch batch_of(const google::protobuf::RepeatedPtrField<wire::Change>& changes) {
    storage::KvBatch batch;
    for (const wire::Change& change : changes) {
        if (change.has_put()) {
            batch.put(change.put().key(), change.put().value());
        } else if (change.has_erase_range()) {
            batch.erase_range(change.erase_range().first(), change.erase_range().end());
        } else {
            batch.erase(change.erase());
        }
    }
    return batch;
}

EngineHandle::EngineHandle(const EngineHandle& other) : table_{other.table_}, engine_{nullptr} {
    drover_buffer error{};
    const int32_t code = table_->copy(other.engine_, &engine_, &error);
    ENSURE(code == DROVER_OK);
}

std::optional<Instant> EngineHandle::next_deadline() const {
    std::int64_t at = 0;
    if (table_->next_deadline(engine_, &at) == 0) return std::nullopt;
    return Instant{Duration{at}};
}

Result<EngineHandle> EngineHandle::create(const drover_engine_table& table, drover_kind kind,
                                          const wire::Create& from, wire::Created& created) {
    drover_engine* engine = nullptr;
    drover_buffer output{}, error{};
    const std::string bytes = from.SerializeAsString();
    const int32_t code = table.create(kind, borrow(bytes), &engine, &output, &error);
    if (code != DROVER_OK) return fail(static_cast<Errc>(code), take(table, error));
    const bool read = created.ParseFromString(take(table, output));
    ENSURE(read);
    return EngineHandle{&table, engine};
}

wire::Status EngineHandle::status() const {
    drover_buffer output{}, error{};
    const int32_t code = table_->status(engine_, &output, &error);
    ENSURE(code == DROVER_OK);
    wire::Status status;
    const bool read = status.ParseFromString(take(*table_, output));
    ENSURE(read);
    return status;
}

EngineStep::EngineStep(EngineHandle& engine, const wire::Inputs& inputs) : table_{engine.table()} {
    drover_buffer error{};
    const std::string bytes = inputs.SerializeAsString();
    const int32_t code = table_.step(engine.get(), borrow(bytes), &made_, &error);
    ENSURE(code == DROVER_OK);
    const bool read =
        effects_.ParseFromArray(made_.effects.data, static_cast<int>(made_.effects.size));
    ENSURE(read);
}

std::string EngineStep::bytes_of(std::uint32_t view, OfView function) const {
    ENSURE(view < made_.view_count);
    drover_buffer out{}, error{};
    const int32_t code = (table_.*function)(made_.views[view], &out, &error);
    ENSURE(code == DROVER_OK);
    return take(table_, out);
}

std::string EngineStep::answer_of(std::uint32_t view) const {
    ENSURE(view < made_.view_count);
    drover_buffer out{}, error{};
    const int32_t code = table_.query(made_.views[view], {}, &out, &error);
    ENSURE(code == DROVER_OK);
    return take(table_, out);
}

}  // namespace drover::sim
