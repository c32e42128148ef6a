// Saves the records that must survive an agent restart. The work continues while a record cannot be
// written, because a full disk must not let the tokens of running tasks expire. The write is
// retried.
#pragma once

#include <map>
#include <string>
#include <utility>

#include "engine/consul_vault/agenda.hpp"

namespace drover::consul_vault {

class RecordWriter {
public:
    void save(Turn& turn, RecordKind kind, const std::string& key, const Json& record);
    void remove(Turn& turn, RecordKind kind, const std::string& key);

private:
    // The open write of each record, or the timer for its retry.
    std::map<std::pair<RecordKind, std::string>, EffectId> unsaved_;
};

}  // namespace drover::consul_vault
