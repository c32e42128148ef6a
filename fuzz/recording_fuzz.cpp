// The decoder of flight recordings must reject any bytes, or give a step that it can encode again.
#include "engine/base/ensure.hpp"
#include "io/recording/records.hpp"

namespace {

using namespace drover::io::recording;

template <class Input>
void decode_twice(std::string_view bytes) {
    StepHead head;
    std::vector<Input> inputs;
    if (!decode_step(bytes, head, inputs)) return;
    std::string first, second;
    encode_step(head, inputs, first);
    ENSURE(decode_step(first, head, inputs));
    encode_step(head, inputs, second);
    ENSURE(first == second);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view bytes{reinterpret_cast<const char*>(data), size};
    if (const auto start = decode_start(bytes))
        ENSURE(decode_start(encode_start(*start)).has_value());
    decode_twice<drover::server::Input>(bytes);
    decode_twice<drover::client::Input>(bytes);
    return 0;
}
