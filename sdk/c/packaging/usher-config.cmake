# The targets for find_package(usher): usher::static and usher::shared.
if(NOT TARGET usher::shared)
  get_filename_component(_usher "${CMAKE_CURRENT_LIST_DIR}/../../.." ABSOLUTE)
  add_library(usher::shared SHARED IMPORTED)
  add_library(usher::static STATIC IMPORTED)
  set_target_properties(usher::shared usher::static PROPERTIES INTERFACE_INCLUDE_DIRECTORIES "${_usher}/include")
  if(WIN32)
    set_target_properties(usher::shared PROPERTIES
      IMPORTED_LOCATION "${_usher}/bin/usher.dll"
      IMPORTED_IMPLIB "${_usher}/lib/usher.lib")
    set_target_properties(usher::static PROPERTIES
      IMPORTED_LOCATION "${_usher}/lib/usher-static.lib"
      INTERFACE_LINK_LIBRARIES "advapi32;ntdll;userenv;ws2_32")
  elseif(APPLE)
    set_target_properties(usher::shared PROPERTIES
      IMPORTED_LOCATION "${_usher}/lib/libusher.dylib"
      IMPORTED_SONAME "@rpath/libusher.dylib")
    set_target_properties(usher::static PROPERTIES
      IMPORTED_LOCATION "${_usher}/lib/libusher.a"
      INTERFACE_LINK_LIBRARIES "-framework Security;-framework CoreFoundation;-framework SystemConfiguration")
  else()
    set_target_properties(usher::shared PROPERTIES
      IMPORTED_LOCATION "${_usher}/lib/libusher.so"
      IMPORTED_NO_SONAME ON)
    set_target_properties(usher::static PROPERTIES
      IMPORTED_LOCATION "${_usher}/lib/libusher.a"
      INTERFACE_LINK_LIBRARIES "pthread;dl;m")
  endif()
  unset(_usher)
endif()
