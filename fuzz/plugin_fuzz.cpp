// Feeds arbitrary bytes to everything that reads a plugin's output: the handshake, the frames of a
// stream, and a schema.
#include <cstdint>

#include "drivers/external/plugin_process.hpp"
#include "drivers/external/plugin_schema.hpp"
#include "engine/base/ensure.hpp"
#include "engine/hcl/hcl.hpp"
#include "io/grpc/grpc_frames.hpp"

// The first frame is a schema, and each further one is a configuration in JSON.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace drover;
    const std::string_view bytes{reinterpret_cast<const char*>(data), size};
    (void)drivers::external::parse_handshake(bytes);

    std::vector<std::string> whole, bytewise;
    const bool is_sound = io::GrpcFrameReader{}.read(bytes, whole).ok();
    io::GrpcFrameReader reader;
    std::size_t at = 0;
    while (at < size && reader.read(bytes.substr(at, 1), bytewise).ok()) ++at;
    ENSURE(whole == bytewise && is_sound == (at == size));

    plugin::Spec spec;
    const google::protobuf::LogSilencer quiet;
    if (whole.empty() || !spec.ParseFromString(whole[0])) return 0;
    for (const std::string& json : whole) {
        const auto config = drivers::external::apply_schema(
            spec, hcl::parse_json(json, "config").value_or(hcl::Value::object({})));
        if (config) ENSURE(!drivers::external::to_message_pack(*config).empty());
    }
    return 0;
}
