#include "io/recording/records.hpp"

#include "engine/base/release.hpp"
#include "engine/base/text.hpp"
#include "engine/client/service_instance.hpp"
#include "engine/schema/canonical.hpp"
#include "engine/schema/client_state.pb.h"
#include "engine/schema/request.pb.h"
#include "io/recording/codec.hpp"

namespace drover::io::recording {

Result<server::Server> start_engine(ServerStart start) {
    return server::Server::recover(std::move(start.config), std::move(start.durable), start.now,
                                   start.seed);
}

Result<client::Client> start_engine(ClientStart start) {
    return client::Client::restore(std::move(start.config), std::move(start.durable), start.now,
                                   Prng{start.seed});
}

std::string encode_start(const Start& start) {
    std::string bytes;
    Encoder{bytes}(std::string{own_release}, start);
    return bytes;
}

Result<Start> decode_start(std::string_view bytes) {
    Decoder decode{bytes};
    std::string release;
    decode(release);
    if (release != own_release) {
        return fail(Errc::unsupported, "release " + clean_text(release, 32) +
                                           " wrote this recording; replay it with that release");
    }
    Start start;
    decode(start);
    if (decode.is_complete()) return start;
    return fail(Errc::corrupt, "the start cannot be decoded; replay it with the agent's own build");
}

template <class Input>
void encode_step(const StepHead& head, const std::vector<Input>& inputs, std::string& buffer) {
    buffer.clear();
    Encoder{buffer}(head, inputs);
}

template <class Input>
bool decode_step(std::string_view bytes, StepHead& head, std::vector<Input>& inputs) {
    Decoder decode{bytes};
    decode(head, inputs);
    return decode.is_complete() && head.ending < Ending::cut_off;
}

template <class Effect>
std::uint64_t hash_effects(const std::vector<Effect>& effects, std::string& buffer) {
    buffer.clear();
    Encoder{buffer}(effects);
    return schema::hash128(buffer).low;
}

template void encode_step(const StepHead&, const std::vector<server::Input>&, std::string&);
template void encode_step(const StepHead&, const std::vector<client::Input>&, std::string&);
template bool decode_step(std::string_view, StepHead&, std::vector<server::Input>&);
template bool decode_step(std::string_view, StepHead&, std::vector<client::Input>&);
template std::uint64_t hash_effects(const std::vector<server::Effect>&, std::string&);
template std::uint64_t hash_effects(const std::vector<client::Effect>&, std::string&);

}  // namespace drover::io::recording
