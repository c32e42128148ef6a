// The state of the engine, through which its parts reach one another.
#pragma once

#include <map>

#include "engine/consul_vault/consul_services.hpp"
#include "engine/consul_vault/fingerprint.hpp"
#include "engine/consul_vault/record_writer.hpp"
#include "engine/consul_vault/revocations.hpp"
#include "engine/consul_vault/task_starts.hpp"
#include "engine/consul_vault/task_tokens.hpp"
#include "engine/consul_vault/vault_secrets.hpp"

namespace drover::consul_vault {

struct Parts {
    RecordWriter records;
    Fingerprinter fingerprinter;
    Revocations revocations;
    TaskStarts starts;
    TaskTokens tokens;
    VaultSecrets secrets;
    std::map<ConsulServices::Place, ConsulServices> services;  // entries are never erased
};

}  // namespace drover::consul_vault
