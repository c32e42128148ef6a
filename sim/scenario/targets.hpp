// The syntax of a timeline step's targets. In each form, N stands for a number, and NAME and JOB
// stand for words.
#pragma once

#include <array>
#include <string_view>

#include "engine/base/result.hpp"
#include "sim/scenario/scenario.hpp"

namespace drover::sim {

struct TargetForm {
    std::string_view form;
    Selector::Kind kind{};
};

inline constexpr std::array target_forms{
    TargetForm{"leader", Selector::Kind::leader},
    TargetForm{"follower", Selector::Kind::follower},
    TargetForm{"follower(N)", Selector::Kind::follower},
    TargetForm{"server(N)", Selector::Kind::server},
    TargetForm{"server(all)", Selector::Kind::servers},
    TargetForm{"servers", Selector::Kind::servers},
    TargetForm{"majority", Selector::Kind::majority},
    TargetForm{"minority", Selector::Kind::minority},
    TargetForm{"random", Selector::Kind::random_server},
    TargetForm{"random(N)", Selector::Kind::random_server},
    TargetForm{"server(random)", Selector::Kind::random_server},
    TargetForm{"server(leader)", Selector::Kind::leader},
    TargetForm{"server(follower)", Selector::Kind::follower},
    TargetForm{"server(follower; N)", Selector::Kind::follower},
    TargetForm{"server(release=NAME)", Selector::Kind::server_of_release},
    TargetForm{"follower(release=NAME)", Selector::Kind::follower_of_release},
    TargetForm{"server(datacenter=NAME)", Selector::Kind::server_datacenter},
    TargetForm{"datacenter(NAME)", Selector::Kind::site},
    TargetForm{"node(N)", Selector::Kind::node},
    TargetForm{"node(all)", Selector::Kind::nodes},
    TargetForm{"nodes", Selector::Kind::nodes},
    TargetForm{"node(random)", Selector::Kind::random_node},
    TargetForm{"node(pool=NAME)", Selector::Kind::nodes},
    TargetForm{"node(pool=NAME; N)", Selector::Kind::nodes},
    TargetForm{"node(datacenter=NAME)", Selector::Kind::datacenter},
    TargetForm{"node(rack=NAME)", Selector::Kind::rack},
    TargetForm{"node(name=NAME)", Selector::Kind::named_node},
    TargetForm{"holder(alloc=JOB[N])", Selector::Kind::holder},
};

[[nodiscard]] Result<Selector> parse_selector(std::string_view text);

}  // namespace drover::sim
