// The settings of the web UI, in the shape of Nomad's /v1/agent/self.
#pragma once

#include "agent/config/blocks/ui.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::agent {

[[nodiscard]] inline schema::JsonValue ui_json(const UiSettings& ui) {
    using Object = schema::JsonValue::Object;
    return Object{{"Enabled", ui.enabled},
                  {"ShowCLIHints", ui.show_cli_hints},
                  {"Consul", Object{{"BaseUIURL", ui.consul_url}}},
                  {"Vault", Object{{"BaseUIURL", ui.vault_url}}},
                  {"Label", Object{{"Text", ui.label},
                                   {"BackgroundColor", ui.label_background},
                                   {"TextColor", ui.label_color}}}};
}

}  // namespace drover::agent
