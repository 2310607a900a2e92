// Nearly every user of this module also needs the settings, so importing it provides them, too.
@_exported public import BerthSettings
