// The `ui` block of an agent's configuration.
#pragma once

#include <map>
#include <string>
#include <vector>

namespace drover::agent {

class ConfigBlock;

struct UiSettings {
    bool enabled = true;
    bool show_cli_hints = true;
    std::string label, label_background, label_color;
    std::string consul_url, vault_url;
    // By directive. The terminal needs inline styles; scripts come only from the agent.
    std::map<std::string, std::vector<std::string>> content_security_policy{
        {"connect-src", {"'self'"}},
        {"default-src", {"'none'"}},
        {"form-action", {"'none'"}},
        {"frame-ancestors", {"'none'"}},
        {"img-src", {"'self'", "data:"}},
        {"script-src", {"'self'"}},
        {"style-src", {"'self'", "'unsafe-inline'"}}};
};

// Release 0.3.0 accepted anything in this block. An invalid key is therefore a warning, and keeps
// its default.
void read_ui(ConfigBlock& root, UiSettings& ui, std::vector<std::string>& warnings);

}  // namespace drover::agent
