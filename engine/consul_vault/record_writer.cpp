#include "engine/consul_vault/record_writer.hpp"

#include "engine/consul_vault/parts.hpp"

namespace drover::consul_vault {
namespace {

constexpr Duration save_pause = std::chrono::seconds{5};

}  // namespace

void RecordWriter::save(Turn& turn, RecordKind kind, const std::string& key, const Json& record) {
    EffectId& open = unsaved_[{kind, key}];
    turn.cancel(open);
    open = turn.agenda.add_effect(OnWritten{[=](Turn& later, const Result<void>& outcome) {
        auto& unsaved = later.parts.records.unsaved_;
        unsaved.erase({kind, key});
        if (outcome) return;
        later.warn("a record is not saved yet: " + outcome.error().message);
        unsaved[{kind, key}] =
            later.after(save_pause, [=](Turn& again) { again.save(kind, key, record); });
    }});
    turn.effects.emplace_back(SaveRecord{open, kind, key, record});
}

void RecordWriter::remove(Turn& turn, RecordKind kind, const std::string& key) {
    if (auto open = unsaved_.extract({kind, key})) turn.cancel(open.mapped());
    turn.effects.emplace_back(RemoveRecord{kind, key});
}

}  // namespace drover::consul_vault
