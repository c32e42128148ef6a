// A fake NVML library with two GPUs of one model, and a third GPU that has no UUID or memory size.
#include <cstdio>
#include <cstring>

namespace {
int copy(char* target, unsigned size, const char* text) {
    std::snprintf(target, size, "%s", text);
    return 0;
}
std::size_t number_of(void* device) { return reinterpret_cast<std::size_t>(device) - 1; }
}  // namespace

extern "C" {
int nvmlInit_v2() { return 0; }
int nvmlShutdown() { return 0; }
int nvmlSystemGetDriverVersion(char* text, unsigned size) { return copy(text, size, "550.54"); }
int nvmlDeviceGetCount_v2(unsigned* count) {
    *count = 3;
    return 0;
}
int nvmlDeviceGetHandleByIndex_v2(unsigned number, void** device) {
    *device = reinterpret_cast<void*>(static_cast<std::size_t>(number) + 1);
    return 0;
}
int nvmlDeviceGetName(void* device, char* text, unsigned size) {
    return copy(text, size, number_of(device) < 2 ? "Tesla T4" : "A2");
}
int nvmlDeviceGetUUID(void* device, char* text, unsigned size) {
    constexpr const char* ids[]{"GPU-one", "GPU-two"};
    return number_of(device) < 2 ? copy(text, size, ids[number_of(device)]) : 3;
}
int nvmlDeviceGetMemoryInfo(void* device, unsigned long long* memory) {
    if (number_of(device) > 1) return 3;
    memory[0] = 15'360ULL << 20U;
    return 0;
}
int nvmlDeviceGetMaxClockInfo(void*, unsigned kind, unsigned* mhz) {
    *mhz = kind == 0 ? 1590 : 5001;
    return 0;
}
}
