// Implements the template functions secret, secrets and pkiCert, and `secret` blocks with the
// provider "vault".
#pragma once

#include "agent/client/consul_vault/engine_host.hpp"
#include "agent/client/templates/template_sources.hpp"

namespace drover::agent::external {

struct VaultAccess {
    std::function<void(io::Strand::Task)> post;
    EngineHost* host;  // to be used only inside posted work
    consul_vault::TaskName task;
    TemplateRetry retry;
};

void add_vault_sources(const VaultAccess& access, TemplateSources& sources);

}  // namespace drover::agent::external
